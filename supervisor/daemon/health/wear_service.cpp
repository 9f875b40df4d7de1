// Warns on every node of what wears the database out: ids that run out, dead rows, collations,
// unlogged tables, too little memory.
#include <nlohmann/json.hpp>
#include <utility>

#include "base/search.hpp"
#include "supervisor/daemon/health/wear_queries.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/memory.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/status/event.hpp"

namespace fluxpg::daemon::health {
namespace wear {
namespace {

using supervisor::Severity;

constexpr const char* kWearTopic = "wear";
constexpr Duration kKillIsNews = std::chrono::hours(24);
constexpr std::size_t kMostWarnings = 12;  // so that they fit into a bulletin
// A round opens a session in each database. So its rest grows with its length.
constexpr Duration kLeastRest = seconds(20), kLeastRestAfterChange = seconds(1);
constexpr int kRestFactor = 200, kRestFactorAfterChange = 20;

struct WearKind {
  const char* name;
  supervisor::Code code;
  Severity severity = Severity::kWarning;
};
constexpr WearKind kWearKinds[] = {{"last ids", "ids-run-out", Severity::kError},
                                   {"ids", "ids-run-out"},
                                   {"slot", "slot-holds-rows"},
                                   {"memory", "out-of-memory"},
                                   {"collation", "collation-changed"},
                                   {"unlogged", "unlogged-tables"}};

class WearService : public Service {
 public:
  explicit WearService(const Surroundings& around) : around_(around) {}

  void look(const supervisor::NodeStatus& status) override {
    const TimePoint now = around_.context.now().boot;
    if (around_.server.state() != ServerState::kPrimary) {
      session_.reset();
      found_.clear();
      ended_at_ = {};
    } else if (!session_ && is_due(now)) {
      begin_round();
    }
    if (now >= count_kills_at_)
      count_kills(now);
    publish(status, now);
    heard_.clear();
    for (const Posting& posting : around_.board.read(kWearTopic, seconds(7)))
      take(posting, status);
  }

  void describe(supervisor::NodeStatus& status) const override {
    for (const supervisor::Problem& problem : heard_)
      status.add(problem);
  }

 private:
  bool is_due(TimePoint now) const {
    if (around_.server.changes() != changes_)
      return now - ended_at_ >= std::max(kLeastRestAfterChange, kRestFactorAfterChange * took_);
    return ended_at_ == TimePoint{} || now - ended_at_ >= std::max(kLeastRest, kRestFactor * took_);
  }

  void ask(const std::string& database, const char* query) {
    SqlLogin login = own_postgres(around_.context.settings);
    login["dbname"] = database;
    login["options"] += " -c lock_timeout=1s -c jit=off";
    session_.emplace(around_.context, login);
    session_->run({query}, [this, began = around_.context.now().boot](const SqlResult& rows) {
      // A wait for a lock costs nothing.
      took_ += std::min<Duration>(around_.context.now().boot - began, milliseconds(100));
      for (const auto& row : rows.value_or(SqlRows{}))
        row.at(0) == "database" ? databases_.push_back(row.at(1)) : next_.push_back(row);
      go_on();
    });
  }

  void begin_round() {
    changes_ = around_.server.changes();
    took_ = {};
    next_.clear();
    databases_.clear();
    ask("postgres", kOfServer);
  }

  void go_on() {
    if (databases_.empty()) {
      found_ = std::move(next_);
      ended_at_ = around_.context.now().boot;
      return session_.reset();
    }
    const std::string database = std::move(databases_.back());
    databases_.pop_back();
    ask(database, kOfDatabase);
  }

  void count_kills(TimePoint now) {
    count_kills_at_ = now + seconds(3);
    const std::uint64_t kills = memory_kills();
    if (kills > std::exchange(kills_, kills))
      killed_at_ = now;
  }

  void publish(const supervisor::NodeStatus& status, TimePoint now) const {
    SqlRows rows = found_;
    if (killed_at_ && now - *killed_at_ < kKillIsNews) {
      rows.push_back({"memory", "",
                      "the kernel has killed a process on " + status.self_name +
                          " for lack of memory, " + std::to_string(kills_) +
                          " in all since the container's start. Its limit is " +
                          std::to_string(memory_limit() >> 20) + " MB"});
    }
    auto said = nlohmann::json::array();
    for (const WearKind& kind : kWearKinds) {
      for (const auto& row : rows) {
        if (row.at(0) == kind.name && said.size() < kMostWarnings)
          said.push_back({row.at(0), row.at(1), timeline::plain(row.at(2), 900)});
      }
    }
    while (ascii_json(said).size() > 15'000)
      said.erase(said.size() - 1);
    around_.board.post(kWearTopic, said.empty() ? "" : ascii_json(said));
  }

  void take(const Posting& posting, const supervisor::NodeStatus& status) {
    const auto* member = find_where(status.members, [&posting](const supervisor::MemberRow& row) {
      return row.node == posting.node;
    });
    for (const auto& row : nlohmann::json::parse(posting.text, nullptr, false)) {
      if (member == nullptr || !row.is_array() || row.size() < 3 || !row[1].is_string() ||
          !row[2].is_string())
        continue;
      const WearKind* kind = std::ranges::find_if(
          kWearKinds, [&row](const WearKind& each) { return row[0] == each.name; });
      if (kind == std::end(kWearKinds))
        continue;
      const supervisor::Problem problem{kind->code,
                                        kind->code == "out-of-memory" ? member->name : "", row[2],
                                        kind->severity, row[1]};
      if (std::ranges::count(heard_, problem.id(), &supervisor::Problem::id) == 0)
        heard_.push_back(problem);
    }
  }

  const Surroundings& around_;
  std::optional<SqlSession> session_;  // while a round runs
  std::vector<std::string> databases_;
  SqlRows next_, found_;
  std::uint64_t changes_ = 0;
  TimePoint ended_at_{};
  Duration took_{};
  std::uint64_t kills_ = 0;
  std::optional<TimePoint> killed_at_;
  TimePoint count_kills_at_{};
  std::vector<supervisor::Problem> heard_;
};

}  // namespace
}  // namespace wear

std::unique_ptr<Service> make_wear(const Surroundings& around) {
  return std::make_unique<wear::WearService>(around);
}

}  // namespace fluxpg::daemon::health
