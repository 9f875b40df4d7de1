// Starts, stops and recreates the containers of the nodes, each with two volumes.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulation/harness/containers/disk.hpp"
#include "simulation/harness/containers/machines.hpp"
#include "simulation/harness/containers/packet_filter.hpp"
#include "simulation/harness/containers/router.hpp"
#include "simulation/harness/containers/sandbox.hpp"
#include "simulation/scenario/scenario.hpp"

namespace fluxpg::harness {

constexpr const char* kApp = "harness";
constexpr const char* kPassword = "harness-superuser";  // only for this temporary database
constexpr Duration kFluxStop = seconds(10);             // between SIGTERM and SIGKILL

struct NodeOptions {
  std::string image;
  bool quick = false;                    // waits are shortened
  std::vector<std::string> environment;  // NAME=VALUE, for every node
  std::set<std::size_t> shadow;
  scenario::Hosts hosts;
  std::string logs;  // folder for the logs of all containers; empty: none
  Words files;       // mounted into every node, as Docker's -v takes them
};

// Different nodes may be started, stopped and removed by different threads.
class Containers {
 public:
  Containers(const Sandbox& sandbox, Machines& machines, PacketFilter& filter, NodeOptions options);
  ~Containers();
  Containers(const Containers&) = delete;
  Containers& operator=(const Containers&) = delete;
  // For containers that are made from now on.
  void set_environment(Words environment) { options_.environment = std::move(environment); }
  void set_variable(const std::string& variable) { options_.environment.push_back(variable); }

  using Nodes = std::vector<std::size_t>;
  void start(const Nodes& nodes);  // makes them if there are none
  void kill(const Nodes& nodes);
  void disconnect(std::size_t node);  // the host sends no packet until the next start
  // SIGTERM, and time to end: by default as much as the host gives. False if it had to be killed.
  bool stop(std::size_t node, std::optional<Duration> time = {});
  // The next start begins with a new writable layer.
  void remove(std::size_t node);
  void lose_etcd_volume(std::size_t node);
  void lose_postgres_volume(std::size_t node);
  void uninstall(std::size_t node);  // removes the container and both volumes, if they exist
  // On Flux hosts, the next container runs behind the public address of `other`; without one,
  // behind its own.
  void put_behind(std::size_t node, std::optional<std::size_t> other);
  void move(std::size_t node);  // the next start uses a new address
  // How much of a processor the node's processes get. 0: no limit.
  void limit_processor(const Nodes& nodes, double share);
  Output exec(std::size_t node, const Words& command, Duration deadline = seconds(20)) const;
  // Runs the command in a temporary container that has the node's volumes.
  Output run_on_volumes(std::size_t node, const Words& command) const;
  // One further container, which knows the superuser's password.
  void start_application(const Words& command) const;
  void remove_application() const;

  // Notes the state of each node, and saves the logs at the end, even if no folder was given.
  // Returns the folder.
  std::string keep_logs();

  Disk disk(std::size_t node) const { return Disk(Sandbox::folder() + "/" + machines_[node].name); }
  const Router& router(std::size_t node);  // of a Flux host; makes it if there is none

 private:
  struct Host {
    bool made = false;   // the node's container exists
    int containers = 0;  // how many were made
    std::optional<Router> router;
    std::optional<std::size_t> behind;
  };

  void create(std::size_t node);
  std::string public_address(std::size_t node) const {
    return machines_[hosts_[node].behind.value_or(node)].address();
  }
  Words variables(std::size_t node) const;
  Words make_volumes(std::size_t node) const;
  std::string volume(std::size_t node, const std::string& path) const;
  void lose_volume(std::size_t node, const std::string& path);
  void save_logs(std::size_t node) const;

  const Sandbox& sandbox_;
  Machines& machines_;
  PacketFilter& filter_;
  NodeOptions options_;
  std::vector<Host> hosts_;
  static constexpr int kFirstNewAddress = 101, kLastNewAddress = 250;  // for nodes that move
  int next_address_ = kFirstNewAddress;
};

}  // namespace fluxpg::harness
