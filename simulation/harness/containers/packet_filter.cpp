#include "simulation/harness/containers/packet_filter.hpp"

#include <algorithm>
#include <future>

#include "base/ids.hpp"
#include "simulation/harness/containers/command.hpp"
#include "simulation/harness/containers/packet_delay.hpp"
#include "simulation/harness/containers/processes.hpp"
#include "simulation/harness/containers/router.hpp"

namespace fluxpg::harness {

namespace {

Words iptables(pid_t container, const char* action, const char* chain) {
  return {"nsenter", "-t", std::to_string(container), "-n", "iptables", "-w", "10", action, chain};
}

// `--ports` matches both directions: requests to a service, and its answers.
Words rule_of(const Cut& cut, const Machine& from) {
  Words words = {"-s", from.address()};
  if (!cut.ports.empty()) {
    std::string ports;
    for (const int port : cut.ports) {
      ports += (ports.empty() ? "" : ",") + std::to_string(port);
      if (!cut.incoming && from.port(port) != port)
        ports += "," + std::to_string(from.port(port));
    }
    words.insert(words.end(),
                 {"-p", "tcp", "-m", "multiport", cut.incoming ? "--dports" : "--ports", ports});
  }
  if (cut.percent < 100) {
    const std::string share =
        "0." + std::string(cut.percent < 10 ? "0" : "") + std::to_string(cut.percent);
    words.insert(words.end(), {"-m", "statistic", "--mode", "random", "--probability", share});
  }
  if (cut.delays) {
    words.insert(words.end(), {"-j", "NFQUEUE", "--queue-num", "0", "--queue-bypass"});
  } else {
    words.insert(words.end(), {"-j", "DROP"});
  }
  return words;
}

// Number of packets that this link has dropped. Sends some packets first, because an idle link
// drops none.
std::uint64_t dropped(const Machines& machines, const Cut& cut) {
  send_datagrams(machines[cut.from].init, machines[cut.to].address(),
                 machines[cut.to].port(Ports::kPostgres), 1000);
  Words list = iptables(machines[cut.to].init, "-L", "INPUT");
  list.insert(list.end(), {"-n", "-v", "-x"});
  std::uint64_t packets = 0;
  for (const std::string& line : lines_of(run(list).out)) {
    const bool drops = line.find(" DROP ") != std::string::npos;
    if (!drops || line.find(" " + machines[cut.from].address() + " ") == std::string::npos)
      continue;
    const std::size_t begin = line.find_first_not_of(' ');
    packets += number_from_decimal(line.substr(begin, line.find(' ', begin) - begin)).value_or(0);
  }
  return packets;
}

// Opening a connection needs one packet in each direction. Both are delayed.
std::string check_delay(const Machine& from, const Machine& to) {
  const bool late = !connects(from.init, to.address(), to.port(Ports::kPostgres),
                              2 * kPacketDelay - milliseconds(10));
  const bool opens = connects(from.init, to.address(), to.port(Ports::kPostgres), seconds(4));
  return late && opens ? ""
                       : "packets between " + from.name + " and " + to.name +
                             (late ? " do not arrive" : " are not late");
}

}  // namespace

void PacketFilter::change(const char* action, const Cut& cut) const {
  if (pretend_ || machines_[cut.to].init == 0)
    return;
  Words command = iptables(machines_[cut.to].init, action, "INPUT");
  for (const std::string& word : rule_of(cut, machines_[cut.from]))
    command.push_back(word);
  must_run(command);
}

void PacketFilter::add(const std::vector<Cut>& cuts) {
  for (const Cut& cut : cuts) {
    cuts_.push_back(cut);
    change("-A", cut);
  }
}

void PacketFilter::remove(const std::vector<Cut>& cuts) {
  for (const Cut& cut : cuts) {
    const auto found = std::find(cuts_.begin(), cuts_.end(), cut);
    if (found == cuts_.end())
      continue;  // links-heal has already removed it
    cuts_.erase(found);
    change("-D", cut);
  }
}

void PacketFilter::remove_all() {
  const std::vector<Cut> all = cuts_;
  remove(all);
}

void PacketFilter::restore(std::size_t node) {
  const std::lock_guard lock(starts_);
  if (const Machine& machine = machines_[node]; round_trip_ > Duration{}) {
    distances_[node] = std::make_unique<PacketDelay>(machine.init, round_trip_ / 2, 1);
    Words command = iptables(machine.init, "-A", "PREROUTING");
    append(command, {"-t", "mangle", "-i", "eth0", "-m", "iprange", "--src-range",
                     machine.subnet + "11-" + machine.subnet + "254"});
    append(command, {"-j", "NFQUEUE", "--queue-num", "1"});
    must_run(command);
  }
  for (const Cut& cut : cuts_) {
    if (cut.to == node)
      change("-A", cut);
  }
}

void PacketFilter::follow(std::size_t node, const std::function<void()>& change_address) {
  const auto change_all = [&](const char* action) {
    for (const Cut& cut : cuts_) {
      if (cut.from == node)
        change(action, cut);
    }
  };
  change_all("-D");
  change_address();
  change_all("-A");
}

// A full cut must refuse all connections. A lossy link must have dropped some packets.
std::optional<std::string> PacketFilter::problem(const std::vector<Cut>& cuts) const {
  std::vector<std::future<std::string>> checks;
  for (const Cut& cut : cuts) {
    const Machine& from = machines_[cut.from];
    const Machine& to = machines_[cut.to];
    if (from.init == 0 || to.init == 0)
      continue;
    if (cut.delays) {
      checks.push_back(
          std::async(std::launch::async, [&from, &to] { return check_delay(from, to); }));
      continue;
    }
    if (cut.percent < 100) {
      checks.push_back(std::async(std::launch::async, [this, &cut, &from, &to] {
        return dropped(machines_, cut) > 0
                   ? std::string()
                   : "no packet from " + from.name + " to " + to.name + " was lost";
      }));
      continue;
    }
    for (const int port : cut.ports.empty()
                              ? std::vector<int>{Ports::kGossip, Ports::kEtcdPeer, Ports::kPostgres}
                              : cut.ports) {
      checks.push_back(std::async(std::launch::async, [this, &from, &to, port] {
        if (!connects(from.init, to.address(), to.port(port), round_trip_ + milliseconds(300)))
          return std::string();
        return "port " + std::to_string(port) + " of " + to.name + " is still open from " +
               from.name;
      }));
    }
  }
  std::optional<std::string> first;
  for (auto& check : checks) {
    if (const std::string problem = check.get(); !problem.empty() && !first)
      first = problem;
  }
  return first;
}

void PacketFilter::refuse_clients(bool refused) {
  for (const Machine& machine : machines_) {
    if (pretend_ || machine.init == 0)
      continue;
    Words command = iptables(machine.init, refused ? "-I" : "-D", "INPUT");
    append(command, {"-s", machine.mapped.empty() ? machine.subnet + "1" : Router::kApplication,
                     "-p", "tcp", "-j", "REJECT", "--reject-with", "tcp-reset"});
    run(command);
  }
}

void PacketFilter::refuse_flux_api(std::size_t node, bool refused) {
  if (pretend_ || machines_[node].init == 0)
    return;
  Words command = iptables(machines_[node].init, refused ? "-I" : "-D", "OUTPUT");
  command.insert(command.end(), {"-p", "tcp", "--dport", std::to_string(Ports::kFluxApi), "-j",
                                 "REJECT", "--reject-with", "tcp-reset"});
  run(command);
}

}  // namespace fluxpg::harness
