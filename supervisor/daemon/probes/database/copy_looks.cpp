#include "supervisor/daemon/probes/database/copy_looks.hpp"

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "supervisor/daemon/os/child.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kLookTakes = minutes(2);      // pgBackRest tries a closed port for 91 s
constexpr Duration kReadingTakes = seconds(55);  // the next one begins after a minute

using supervisor::RepositorySeen;

supervisor::CopySeen copy_from(const nlohmann::json& said) {
  return {said.at("timeline"), said.at("lsn"), wall_from_unix_ms(said.at("last_commit_ms"))};
}

RepositorySeen backups_from(const nlohmann::json& said) {
  RepositorySeen seen{.state = RepositorySeen::State::kBackups,
                      .claim_was_renewed = said.at("claim_was_renewed"),
                      .claim_lasts = seconds(said.at("claim_lasts").get<std::int32_t>()),
                      .database = said.value("database", "")};
  if (said.contains("end"))
    seen.end = copy_from(said.at("end"));
  return seen;
}

}  // namespace

RepositorySeen repository_from(const std::string& output) {
  using State = RepositorySeen::State;
  const std::vector<std::string> lines = words_of(output, "\n");
  const std::string last = lines.empty() ? "" : lines.back();
  try {
    const auto said = nlohmann::json::parse(last);
    if (said.at("holds") == "nothing")
      return {State::kEmpty};
    if (said.at("holds") == "backups")
      return backups_from(said);
    return {State::kNoBackup, said.at("why")};
  } catch (const nlohmann::json::exception&) {
    return {State::kUnknown, last.empty() ? "it does not answer" : printable(last)};
  }
}

void look_at_repository(const Context& context, const supervisor::LookAtRepository& look) {
  Child child{{"backup", "look"}, kLookTakes, {"LANG=C.UTF-8"}};
  if (look.is_first)
    child.command.emplace_back("--first");
  ask_child(context, child, [&context](const Done&, const std::string& output) {
    context.feed(repository_from(output));
  });
}

void read_copy(const Context& context) {
  const Child child{{"read-copy", context.settings.postgres_data_dir}, kReadingTakes};
  ask_child(context, child, [&context](const Done&, const std::string& output) {
    try {
      context.feed(copy_from(nlohmann::json::parse(output)));
    } catch (const nlohmann::json::exception&) {
      context.log.write(Level::kWarning, "This node's WAL cannot be read: " + printable(output));
    }
  });
}

}  // namespace fluxpg::daemon
