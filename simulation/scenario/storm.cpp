#include "simulation/scenario/storm.hpp"

#include <sstream>
#include <utility>
#include <vector>

#include "base/random.hpp"

namespace fluxpg::scenario {

namespace {

// All begin before the first one ends. So the primary has not gone on alone when it is wiped, which
// would lose rows by design.
constexpr std::uint64_t kBeginWithin = 8, kShortest = 8, kLongest = 25;  // seconds

struct StormFault {
  std::string fault;
  // For the fault `command`. The cluster may refuse it, and the program may be down already.
  std::string command = {};
};

std::vector<StormFault> storm_faults(Random& random) {
  const std::vector<std::string> programs = {"etcd", "patroni", "haproxy", "pgbouncer", "updater"};
  const std::string buffers = std::to_string(64 + random.below(64));
  return {{"container-killed"},
          {"host-vanishes"},
          {"planned-stop"},
          {"processes-stopped"},
          {"host-cut-off"},
          {"postgres-cut-off"},
          {"etcd-cut-off"},
          {"disk-lost"},
          {"command", "supervisorctl signal KILL " + programs[random.below(programs.size())]},
          {"command", "kill -9 $(head -1 /var/lib/postgresql/data/postmaster.pid)"},
          {"command", "fluxpgctl switchover"},
          {"command", "fluxpgctl restart"},
          {"command", "patronictl edit-config --force -p shared_buffers=" + buffers +
                          "MB && sleep 6 && fluxpgctl restart"}};
}

}  // namespace

std::string storm_round(std::uint64_t seed, std::size_t round, std::size_t nodes) {
  Random random(seed * 1'000'003 + round);
  std::vector<StormFault> left = storm_faults(random);  // each once, so at most one node is wiped
  std::ostringstream out;
  out << "# Round " << round << " of the storm with seed " << seed
      << ".\nruns: [real]\nnodes: " << nodes
      << "\nsettled: 2s\nlasts: 120s\nlet: {a: " << (random.below(3) == 0 ? "other" : "primary")
      << ", b: other, c: other}\nfaults:\n";
  std::uint64_t last_end = 0;
  std::string after;
  for (const std::string node : {"a", "b", "c"}) {
    std::swap(left[random.below(left.size())], left.back());
    // In every second round one node moves, so that the primary soon has another address than the
    // one in its name.
    const StormFault chosen =
        round % 2 == 1 && node == "a" ? StormFault{"address-changes"} : left.back();
    left.pop_back();
    const std::uint64_t at = random.below(kBeginWithin);
    const std::uint64_t lasts = kShortest + random.below(kLongest - kShortest + 1);
    out << "  - {name: hit-" << node << ", at: " << at << "s, fault: " << chosen.fault
        << ", on: " << node;
    if (chosen.command.empty()) {
      out << ", for: " << lasts << "s}\n";
    } else {
      out << ", with: '(" << chosen.command << ") > /dev/null 2>&1 &'}\n";
    }
    const std::uint64_t takes = chosen.command.empty() ? lasts : kShortest;
    if (at + takes > last_end)
      last_end = at + takes,
      after = "after: hit-" + node + ", from: " + std::to_string(takes) + "s";
  }
  out << "expect:\n  - {" << after
      << ", within: 60s, that: [{works: all}, {works: primary}, {health: healthy}]}\n"
      << "never:\n  - that: {clusters: \"> 1\"}\n";
  return out.str();
}

}  // namespace fluxpg::scenario
