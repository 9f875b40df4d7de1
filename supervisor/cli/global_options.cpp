#include "supervisor/cli/global_options.hpp"

#include <set>

namespace fluxpg::cli {

namespace {

using OptionNames = std::set<std::string>;

OptionNames union_of(OptionNames some, const OptionNames& more) {
  some.insert(more.begin(), more.end());
  return some;
}

OptionNames options_of_target() {
  return {"--socket", "--app", "--connect", "--gossip-port"};
}

OptionNames honoured_by(const std::string& verb) {
  const OptionNames target = options_of_target();
  const OptionNames of_question = union_of(target, {"--json"});
  const OptionNames of_change = union_of(target, {"--yes"});
  const OptionNames of_reported_change = union_of(of_change, {"--json"});
  const std::map<std::string, OptionNames> verbs{
      {"status", of_question},
      {"members", of_question},
      {"matrix", of_question},
      {"decisions", of_question},
      {"explain", of_question},
      {"events", of_question},
      {"watch", of_question},
      {"metrics", target},
      {"ca", target},
      {"ui", target},
      {"evictions", of_change},
      {"found", of_change},
      {"leave", of_reported_change},
      {"switchover", of_reported_change},
      {"restart", of_reported_change},
      {"recover", of_reported_change},
      {"alert", of_reported_change},
      {"upgrade retry", of_reported_change},
      {"upgrade cancel", of_reported_change},
      {"upgrade check", {"--json"}},
      {"top", {"--json"}},
      {"logs", {"--json"}},
      {"doctor", {"--socket", "--json"}},
      {"round-trips", {"--socket", "--json"}},
      {"proxy", {"--app", "--connect"}},
      {"reader-key", {"--app"}},
      {"init", {"--app"}},
  };
  const auto found = verbs.find(verb);
  return found == verbs.end() ? OptionNames{} : found->second;
}

// The other program would take these for its own, or overlook them.
OptionNames global_options_among(const std::vector<std::string>& words) {
  const OptionNames known = union_of(options_of_target(), {"--yes", "--json", "--all"});
  OptionNames found;
  for (const std::string& word : words) {
    const std::string name = word.substr(0, word.find('='));
    if (known.contains(name))
      found.insert(name);
  }
  return found;
}

std::string ignored_option(const Invocation& invocation) {
  OptionNames given = global_options_among(invocation.passed_on);
  for (const auto& [name, value] : invocation.options)
    given.insert(name);
  const OptionNames honoured = honoured_by(invocation.verb);
  for (const std::string& name : given) {
    if (honoured.contains(name))
      continue;
    const std::string refusal = "`fluxpgctl " + invocation.verb + "` does not take " + name;
    if (options_of_target().contains(name) && !honoured.contains("--app"))
      return refusal + ", because it acts on one node: run it in that node's container.";
    return refusal + ".";
  }
  return "";
}

std::string unclear_target(const std::map<std::string, std::string>& options) {
  // A script's unset variable must not turn a command for another cluster into one for this node.
  for (const std::string& name : options_of_target()) {
    if (options.contains(name) && options.at(name).empty())
      return name + " needs a value that is not empty.";
  }
  const bool is_remote = options.contains("--app") || options.contains("--connect");
  if (is_remote && options.contains("--socket"))
    return "--socket names a daemon on this machine, so it does not go with --app or --connect.";
  if (!is_remote && options.contains("--gossip-port"))
    return "--gossip-port needs --app or --connect.";
  return "";
}

}  // namespace

std::string refusal_of(const Invocation& invocation) {
  const std::string ignored = ignored_option(invocation);
  return ignored.empty() ? unclear_target(invocation.options) : ignored;
}

}  // namespace fluxpg::cli
