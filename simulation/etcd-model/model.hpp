// Models etcd for the simulator: processes, membership, keys, leases, errors and missing answers.
//
// Each cluster has one log, and each member has applied a part of it from the start. A proposal
// commits if a majority of the voters runs and is connected to the leader. Checks before a proposal
// use the connections of the member that was asked, as in etcd.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "simulation/etcd-model/cluster.hpp"

namespace fluxpg::etcd_model {

using Host = std::size_t;
using Ticket = std::uint64_t;

// What the simulator tells the model about hosts and links.
class Surroundings {
 public:
  virtual ~Surroundings() = default;
  virtual bool linked(Host a, Host b) const = 0;  // both run, and packets pass in both directions
  virtual bool answers(Host host) const = 0;  // the host runs, and its processes are not stopped
  // Changes whenever one of these answers or Model::version() may have changed; nullopt: unknown.
  virtual std::optional<std::uint64_t> version() const { return std::nullopt; }
};

struct Launch {
  std::string name;
  std::string peer_url;
  std::string client_url;
  std::vector<std::pair<std::string, std::string>> initial_cluster;  // name -> peer URL
  bool new_cluster = false;
  std::string token;
};

struct ProcessState {
  enum class State : std::uint8_t {
    kStopped,
    kStarting,
    kRunning,
    kExited
  } state = State::kStopped;
  int exit_code = 0;
};

struct Answered {
  Ticket ticket = 0;
  etcd::Result result;
};

// 3.4 is in Debian 12, 3.5 in Debian 13.
enum class Version : std::uint8_t {
  k34,
  k35
};

class Model {
 public:
  Model(std::size_t hosts, const Surroundings& surroundings, std::uint64_t seed,
        Version version = Version::k35);

  void start(TimePoint now, Host host, const Launch& launch);
  void stop(Host host, int exit_code);  // killed or stopped
  void lose_disk(Host host);            // lost or archived; the process must not run
  bool has_data(Host host) const { return instances_[host].data.has_value(); }
  // An older copy of a disk. The member fetches later entries from the others again.
  struct DiskCopy {
    ClusterId cluster;
    MemberId member;
    std::size_t applied = 0;
  };
  std::optional<DiskCopy> copy_disk(Host host) const;
  void restore_disk(Host host, const DiskCopy& copy);  // the process must not run
  // Like `etcdctl snapshot save` and `restore` with another token: creates a new cluster with this
  // one member. Always uses the latest keys.
  // The process must not run.
  ClusterId restore_snapshot(TimePoint now, Host host, const Launch& launch);
  void depose_leaders(TimePoint now);  // every cluster elects a new leader
  // Like `etcdctl move-leader`. Changes nothing if the member has no leader.
  void move_leader(TimePoint now, Host host);
  const ProcessState& process(Host host) const { return instances_[host].process; }
  void set_apply_delay(Host host, Duration delay) { instances_[host].apply_delay = delay; }

  // A request reaches the etcd of `host`. take_answers() returns the answer, now or later or never.
  void ask(TimePoint now, Host host, Ticket ticket, const etcd::Call& call);
  std::vector<Answered> take_answers() { return std::exchange(answers_, {}); }
  // Handles elections, applied entries, expired leases and removed members. Call it a few times per
  // second.
  void advance(TimePoint now);

  const std::map<ClusterId, Cluster>& clusters() const { return clusters_; }
  // The cluster and member that the data on this disk belongs to; nullopt: there is none.
  std::optional<std::pair<ClusterId, MemberId>> identity(Host host) const;
  std::optional<Host> host_of(ClusterId cluster, MemberId member) const;
  bool running(Host host) const {
    return instances_[host].process.state == ProcessState::State::kRunning;
  }
  bool can_commit(const Cluster& cluster) const;
  // The voters that this member's data shows, whether it runs or not.
  std::vector<MemberId> voters_shown_by(Host host) const;
  // Grows with every committed entry of any cluster.
  std::uint64_t commits() const { return commits_; }
  // Changes whenever a process, disk, leader or member list may have changed.
  std::uint64_t version() const { return version_; }
  // True if the member runs and is connected to a leader that can commit.
  bool serves(Host host) const;
  std::vector<MembershipChange> take_changes() { return std::exchange(changes_, {}); }
  // Writes a key without any check, like an operator with etcdctl.
  void force_put(TimePoint now, ClusterId cluster, const std::string& key,
                 const std::string& value);
  // Carries out a transaction at once. True if its comparisons hold. The member must serve.
  bool transact_now(TimePoint now, Host host, const etcd::Txn& txn);

 private:
  struct Data {
    ClusterId cluster;
    MemberId member;
    std::size_t applied = 0;
    std::size_t received = 0;  // committed entries
  };
  struct Instance {
    ProcessState process;
    TimePoint running_at = kNever;  // kStarting: when it will run
    TimePoint ends_at = kNever;     // when its process ends after its removal
    TimePoint catches_up_at{};      // until then, a new learner has no entries
    Launch launch;
    std::optional<Data> data;
    // It has had a leader since it started; until then its client port does not answer.
    bool ready = false;
    TimePoint leader_seen = kNever;  // when it last had a leader; kNever: not since it started
    Duration apply_delay{};
    std::map<Host, TimePoint> active_since;  // connections as this member sees them
    std::map<Host, TimePoint> silent_since;
  };
  struct Pending {
    Ticket ticket = 0;
    Host host = 0;
    ClusterId cluster;
    std::uint64_t term = 0;
    etcd::Call call;
    std::size_t index = 0;  // position in the cluster's log; 0: not committed yet
    std::optional<etcd::Result> result;
  };

  // raft.cpp
  void boot(TimePoint now, Host host);
  void note_all_links(TimePoint now);
  bool note_links(TimePoint now, Host host);  // true: waits for a silent connection to time out
  void lead_anew(TimePoint now, Cluster& cluster, MemberId leader);
  void lead(TimePoint now, Cluster& cluster);
  void apply(TimePoint now, const Cluster& cluster);
  void exit_evicted(TimePoint now);
  void publish(TimePoint now, Cluster& cluster);
  void expire_leases(TimePoint now, Cluster& cluster);
  void commit(TimePoint now, Cluster& cluster);
  bool leads_majority(const Cluster& cluster, MemberId candidate) const;
  void judge(const Cluster& cluster) const;
  void set_data(Host host, std::optional<Data> data);
  bool follows_leader(const Cluster& cluster, Host host) const;
  bool exits(Host host, int code);
  void found(TimePoint now, Host host);
  void join(TimePoint now, Host host);

  // answers.cpp
  etcd::Header header(Host host) const;
  const Members& view(Host host) const;
  bool is_removed(Host host) const;
  etcd::Status status(TimePoint now, Host host) const;
  std::optional<etcd::Error> refusal(TimePoint now, Host host, const Cluster& cluster,
                                     const etcd::Call& call) const;
  std::optional<etcd::Error> add_refusal(TimePoint now, Host host, const Cluster& cluster,
                                         const etcd::AddLearner& call) const;
  std::optional<etcd::Error> remove_refusal(TimePoint now, Host host, const Cluster& cluster,
                                            MemberId victim) const;
  bool connected_since(TimePoint now, Host host, MemberId member, const Cluster& cluster,
                       Duration at_least) const;
  void settle_pending(TimePoint now);
  etcd::Result execute(TimePoint now, Host host, Cluster& cluster, const etcd::Call& call);
  etcd::Result read(Host host, const Cluster& cluster, const etcd::Range& range) const;
  etcd::Result transact(TimePoint now, Host host, Cluster& cluster, const etcd::Txn& txn);
  etcd::Result add(TimePoint now, Host host, Cluster& cluster, const etcd::AddLearner& call);
  etcd::Result promote(TimePoint now, Host host, Cluster& cluster, MemberId member);
  etcd::Result remove(TimePoint now, Host host, Cluster& cluster, MemberId member);
  static void drop_lease(TimePoint now, Cluster& cluster, etcd::LeaseId lease);

  const Surroundings& surroundings_;
  Random random_;
  Version etcd_version_;
  std::vector<Instance> instances_;
  std::vector<std::pair<ClusterId, MemberId>> identities_;  // per host; zeros: no data
  std::map<ClusterId, Cluster> clusters_;
  std::uint64_t commits_ = 0;
  std::uint64_t version_ = 0;
  // Last version at which all connections were up to date.
  std::optional<std::uint64_t> links_noted_;
  std::vector<Pending> pending_;
  std::vector<Answered> answers_;
  std::vector<MembershipChange> changes_;
};

}  // namespace fluxpg::etcd_model
