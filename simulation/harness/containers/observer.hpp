// Watches every node four times per second: processes, etcd, Patroni and the daemon's log.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "simulation/harness/containers/daemon_probe.hpp"
#include "simulation/harness/containers/etcd_probe.hpp"
#include "simulation/harness/containers/machines.hpp"

namespace fluxpg::harness {

struct NodeView {
  pid_t init = 0;  // of the container that was looked at
  bool container = false;
  bool daemon = false;  // it runs, and SIGSTOP has not stopped it
  bool patroni = false;
  bool etcd_runs = false;
  bool postgres_runs = false;
  bool frozen = false;             // SIGSTOP has stopped one of its processes
  std::optional<EtcdAnswer> etcd;  // from the last check; nullopt: no answer
  std::optional<PatroniAnswer> postgres;
  std::optional<DaemonAnswer> says;
  // The last known values.
  // etcd's cluster id and member id.
  std::optional<std::pair<std::uint64_t, std::uint64_t>> identity;
  std::string system_id;
  std::string node_id;
  std::string name;  // such as node-198-18-64-11
};

// Where the time of one failover went, as the new primary has logged it: names and seconds.
using FailoverParts = std::vector<std::pair<std::string, double>>;

class Observer {
 public:
  // `phrases` maps each event to the texts that daemons log when it happens.
  Observer(const Machines& machines, std::map<std::string, std::vector<std::string>> phrases);
  ~Observer();
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

  NodeView view(std::size_t node) const;
  // The newest answer about the cluster; one that a majority confirmed, if there is one.
  std::optional<EtcdAnswer> cluster() const;
  bool writable() const;  // a majority confirmed something in the last two seconds
  std::uint64_t happened(const std::string& event) const;
  std::set<std::uint64_t> founded_clusters() const;  // since the start of the run
  std::size_t removed_voters() const;  // from the current cluster, according to etcd's member list
  std::vector<FailoverParts> failovers() const;  // since the start of the run

 private:
  struct LogPosition {
    std::uint64_t file = 0;
    std::streamoff offset = 0;
  };

  void watch(std::size_t node);
  void look_at_cluster(const EtcdAnswer& answer);
  void read_log(pid_t init, LogPosition& position);

  const Machines& machines_;
  const std::map<std::string, std::vector<std::string>> phrases_;
  std::atomic<bool> ended_{false};
  mutable std::mutex mutex_;  // guards everything below
  std::vector<NodeView> views_;
  std::optional<EtcdAnswer> cluster_;
  std::chrono::steady_clock::time_point confirmed_{};
  std::map<std::string, std::uint64_t> events_;
  std::vector<FailoverParts> failovers_;
  std::set<std::uint64_t> founded_;
  std::map<std::uint64_t, int> missing_;  // voters -> how many answers in a row lacked them
  std::vector<std::thread> threads_;
};

}  // namespace fluxpg::harness
