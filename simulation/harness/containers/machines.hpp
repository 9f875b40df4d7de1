// The nodes of one scenario: name, address, and first process of the container.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstddef>
#include <deque>
#include <map>
#include <string>

namespace fluxpg::harness {

// One thread writes, several threads read.
struct Machine {
  Machine(std::string short_name, std::string container_name, std::string net, int number)
      : name(std::move(short_name)),
        container(std::move(container_name)),
        subnet(std::move(net)),
        host(number) {}
  std::string address() const { return subnet + std::to_string(host); }
  // Where other nodes reach this port of the container.
  int port(int inside) const { return mapped.contains(inside) ? mapped.at(inside) : inside; }

  const std::string name;  // such as "node-0", the name in scenarios
  const std::string container;
  const std::string subnet;
  std::map<int, int> mapped;   // set before the first start
  std::atomic<int> host;       // last number of the address
  std::atomic<pid_t> init{0};  // 0: the container does not run
};
using Machines = std::deque<Machine>;

struct Ports {
  static constexpr int kPostgres = 5432;
  static constexpr int kPrimary = 5433;
  static constexpr int kReplica = 5434;
  static constexpr int kPool = 6432;
  static constexpr int kPatroni = 8008;
  static constexpr int kEtcdClient = 2379;
  static constexpr int kEtcdPeer = 2380;
  static constexpr int kGossip = 7946;
  static constexpr int kFluxApi = 16127;
};

}  // namespace fluxpg::harness
