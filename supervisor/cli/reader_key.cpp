#include "supervisor/cli/reader_key.hpp"

#include <cstdlib>

#include "base/text.hpp"
#include "supervisor/cli/all_nodes.hpp"
#include "supervisor/cli/terminal.hpp"

namespace fluxpg::cli {

namespace {

// As the first node that answers calls it; empty: none does.
std::string app_that_answers(AllNodes& nodes) {
  const TimePoint until = boot_now() + kPatienceOnFlux;
  std::size_t waiting = nodes.roster().to_ask().size();
  nodes.send(status_as_json());
  while (waiting > 0 && boot_now() < until) {
    for (const NodeAnswer& answer : nodes.collect(seconds(1))) {
      if (const auto view = view_in(answer.reply))
        return view->app;
      --waiting;
    }
  }
  return "";
}

}  // namespace

int print_reader_key(const std::string& app) {
  const auto keys = find_keys(app);
  if (!keys)
    return fail(keys.error());
  if (keys->front().reader_secret.empty())
    return fail(
        {kExitUsage, "The reader key comes from CLUSTER_SECRET, not from CLUSTER_READER_KEY."});
  std::vector<std::string> texts;
  for (const net::CurveKeys& each : *keys)
    texts.push_back(net::reader_key(each));
  print(stdout, joined(texts, ","));
  return 0;
}

std::optional<Failure> other_app_of_key(const Target& target) {
  const char* key = std::getenv("CLUSTER_READER_KEY");
  if (key == nullptr || *key == '\0')
    return std::nullopt;
  auto nodes = AllNodes::open(target);
  if (!nodes)
    return nodes.error();
  const std::string app = app_that_answers(*nodes);
  if (app.empty() || app == target.app)
    return std::nullopt;
  return Failure{kExitUsage, "CLUSTER_READER_KEY and the node that answers belong to the app " +
                                 app + ", not to " + target.app + "."};
}

}  // namespace fluxpg::cli
