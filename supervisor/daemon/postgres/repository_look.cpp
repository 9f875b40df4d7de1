#include "supervisor/daemon/postgres/repository_look.hpp"

#include <fluxpg/contract.h>

#include <filesystem>
#include <nlohmann/json.hpp>

#include "base/input.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kLookOutput = FLUXPG_DAEMON_RUN "/repository.json";
constexpr Duration kLookTakes = minutes(2);  // pgBackRest tries a closed port for 91 s

using supervisor::RepositorySeen;

}  // namespace

RepositorySeen repository_from(const std::string& output) {
  using State = RepositorySeen::State;
  const std::vector<std::string> lines = spelling::words(output, "\n");
  const std::string last = lines.empty() ? "" : lines.back();
  try {
    const auto said = nlohmann::json::parse(last);
    if (said.at("holds") == "nothing")
      return {State::kEmpty};
    if (said.at("holds") == "backups")
      return {State::kBackups, "", said.at("claim_was_renewed"),
              seconds(said.at("claim_lasts").get<std::int32_t>())};
    return {State::kNoBackup, said.at("why")};
  } catch (const nlohmann::json::exception&) {
    return {State::kUnknown, last.empty() ? "it does not answer" : as_one_line(last)};
  }
}

void look_at_repository(const Context& context) {
  std::error_code ignored;
  std::filesystem::remove(kLookOutput, ignored);
  run_child(context, {{"backup", "look"}, kLookOutput, kLookTakes, {"LANG=C.UTF-8"}},
            [&context](const Done&) {
              context.feed(repository_from(read_file(kLookOutput).value_or("")));
            });
}

}  // namespace fluxpg::daemon
