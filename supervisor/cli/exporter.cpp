#include "supervisor/cli/exporter.hpp"

#include <algorithm>
#include <map>
#include <sstream>

#include "base/http/server.hpp"
#include "base/text.hpp"
#include "supervisor/cli/terminal.hpp"

namespace fluxpg::cli {

namespace {

// A scrape gets the answers of the last round, so a silent node cannot make it time out.
constexpr Duration kExportPeriod = seconds(5);

bool has_metrics(const NodeAnswer& answer) {
  return answer.reply && answer.reply->exit == 0;
}

std::string as_label_value(const std::string& text) {
  std::string result = printable_ascii(text);
  std::ranges::replace(result, '"', '?');
  std::ranges::replace(result, '\\', '?');
  return result;
}

// Tells of each node when it stops answering, and when it answers again.
void tell_silent_nodes(const std::vector<NodeAnswer>& answers, std::set<std::string>& silent) {
  const std::set<std::string> before = std::exchange(silent, {});
  for (const NodeAnswer& answer : answers) {
    if (!has_metrics(answer))
      silent.insert(answer.name);
    if (before.contains(answer.name) == silent.contains(answer.name))
      continue;
    print(stderr, answer.name + (has_metrics(answer) ? " answers again."
                                                     : " sends no metrics: " +
                                                           (answer.reply ? answer.reply->body
                                                                         : answer.reply.error())));
  }
}

}  // namespace

std::string merged_metrics(const std::vector<NodeAnswer>& answers) {
  std::string all =
      "# HELP fluxpg_up 1 if the node has sent its metrics over gossip.\n# TYPE fluxpg_up gauge\n";
  for (const NodeAnswer& answer : answers) {
    all += "fluxpg_up{by=\"" + as_label_value(answer.name) + "\"} " +
           (has_metrics(answer) ? "1\n" + answer.reply->body : "0") + "\n";
  }
  // The format wants the lines of a metric together, after one HELP and one TYPE, and each series
  // once. '#' sorts before all names.
  std::map<std::string, std::map<std::string, std::string>> families;
  std::istringstream lines(all);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t from = line.starts_with("# HELP ") || line.starts_with("# TYPE ") ? 7 : 0;
    const std::string name = line.substr(from, line.find_first_of("{ ", from) - from);
    if (name.starts_with("fluxpg_"))
      families[name].try_emplace(line.substr(0, from == 0 ? line.rfind(' ') : from), line);
  }
  std::string page;
  for (const auto& [name, family] : families) {
    for (const auto& [series, line] : family)
      page += line + "\n";
  }
  return page;
}

Failure export_metrics(const Target& target, const std::string& listen) {
  const auto where = http::listen_endpoint(listen);
  if (!where)
    return {kExitUsage, where.error()};
  std::string page;
  const auto server = http::Server::open(*where, [&page](const http::Visit& visit) {
    if (visit.path != "/metrics")
      return http::Page{404, "The metrics are at /metrics.\n"};
    return http::Page{200, page, "text/plain; version=0.0.4; charset=utf-8"};
  });
  if (!server)
    return {kExitUsage,
            "fluxpgctl cannot listen on " + to_text(*where) + ": " + server.error() + "."};
  auto nodes = AllNodes::open(target);
  if (!nodes)
    return nodes.error();
  exit_on_signals();
  std::set<std::string> silent;
  const auto ask_all = [&] {
    const std::vector<NodeAnswer> answers = nodes->ask({"metrics", {}});
    tell_silent_nodes(answers, silent);
    return merged_metrics(answers);
  };
  page = ask_all();
  print(stdout, "The metrics of all nodes are at http://" +
                    to_text(Endpoint{where->address, (*server)->port()}) + "/metrics");
  std::fflush(stdout);
  while (true) {
    const TimePoint next = boot_now() + kExportPeriod;
    auto round = std::async(std::launch::async, ask_all);
    while (round.wait_for(Duration::zero()) != std::future_status::ready)
      (*server)->serve(milliseconds(50));
    page = round.get();
    while (boot_now() < next)
      (*server)->serve(next - boot_now() + milliseconds(1));
  }
}

}  // namespace fluxpg::cli
