// Shows on every node how an imported database follows its source. The primary asks the image's program, which also keeps that going.
#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/service.hpp"

namespace fluxpg::runtime {

namespace {

constexpr const char* kImportTopic = "import";
constexpr const char* kImportAnswer = "/run/fluxpg/import.json";
constexpr Duration kAskImportEvery = seconds(3);
constexpr Duration kImportHeardWithin = seconds(10);

class ImportWatch : public Service {
 public:
  explicit ImportWatch(const Surroundings& around) : around_(around) {}

  void look(const supervisor::NodeStatus& status) override {
    const bool primary = std::ranges::any_of(
        status.members, [&](const auto& row) { return row.node == status.self && row.postgres == supervisor::PostgresRole::kPrimary; });
    if (primary) {
      ask();
    } else {
      around_.board.post(kImportTopic, "");
      over_ = false;
    }
    said_ = nlohmann::json::object();
    for (const Posting& posting : around_.board.read(kImportTopic, kImportHeardWithin)) {
      if (auto said = nlohmann::json::parse(posting.text, nullptr, false); said.is_object()) said_ = std::move(said);
    }
  }

  void describe(supervisor::NodeStatus& status) const override {
    if (!sentence("progress").empty()) status.doing.push_back({sentence("progress"), ""});
    status.add({"import-fails", "", sentence("fault")});
    status.warn("import-follows", "", sentence("following"));
    status.warn("import-report", "", sentence("report"));
  }

 private:
  std::string sentence(const char* key) const { return said_.contains(key) && said_[key].is_string() ? said_[key].get<std::string>() : ""; }

  void ask() {
    const Context& context = around_.context;
    if (over_ || asking_ || context.now().boot < ask_at_) return;
    std::error_code error;
    over_ = !std::filesystem::exists(context.settings.postgres_data_dir + "/imported.json", error) && !error;
    if (over_) return;
    std::filesystem::remove(kImportAnswer, error);
    asking_ = true;
    run_child(context, {{"database-import", "look"}, kImportAnswer, minutes(2)}, [this](const Done& done) {
      asking_ = false;
      ask_at_ = around_.context.now().boot + kAskImportEvery;
      const auto answer = nlohmann::json::parse(read_file(kImportAnswer).value_or(""), nullptr, false);
      if (!done || !answer.is_object()) return;  // PostgreSQL restarts, which others tell
      over_ = answer.contains("over");
      around_.board.post(kImportTopic, answer.dump());
    });
  }

  const Surroundings& around_;
  nlohmann::json said_ = nlohmann::json::object();
  bool over_ = false;
  bool asking_ = false;
  TimePoint ask_at_{};
};

}  // namespace

std::unique_ptr<Service> make_import_watch(const Surroundings& around) { return std::make_unique<ImportWatch>(around); }

}  // namespace fluxpg::runtime
