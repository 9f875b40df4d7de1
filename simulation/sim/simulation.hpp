// Simulates whole clusters on virtual time. It runs the daemon's real agent.
//
// The same seed always gives exactly the same run.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "simulation/etcd-model/model.hpp"
#include "simulation/sim/excuses.hpp"
#include "simulation/sim/flux.hpp"
#include "simulation/sim/host.hpp"
#include "simulation/sim/network.hpp"
#include "simulation/sim/patroni_rules.hpp"
#include "simulation/sim/queue.hpp"
#include "simulation/sim/scores.hpp"
#include "simulation/sim/states.hpp"
#include "simulation/sim/wal.hpp"

namespace fluxpg::simulation {

constexpr const char* kApp = "orders-db";  // the simulated Flux app

class Simulation;

struct Options {
  std::uint64_t seed = 1;
  std::size_t hosts = 3;        // machines, including spare ones
  std::uint32_t instances = 3;  // in the app's specification
  std::size_t backends = 3;     // of the Flux API
  std::string list = "flux";    // or NODES: "names" has one for each node, "one-name" one for all
  bool runs_patroni = true;
  bool on_flux_hosts = false;
  supervisor::FirstDatabaseSettings first_database = {};
  bool stays_new = false;          // the app is in its first days throughout the run
  std::string public_secret = {};  // a variable that the Flux API shows
  // PostgreSQL's replication is simulated too, with clients that write, and Patroni's elections.
  // Otherwise the first primary stays.
  bool replication = false;
  bool strict = false;               // SYNCHRONOUS=strict
  Duration copy_takes = seconds(3);  // a clone or a restore
  std::optional<PatroniRule> without_rule = {};
  // A name in kPolicies. With any other policy than "ours", only the scores are counted, and no
  // invariant is checked.
  std::string policy = "ours";
  supervisor::MembershipSettings rules = {};
  supervisor::PlacementSettings placement = {};
  gossip::Config gossip = {};
  discovery::ListingConfig listing = {};
  // Called with one line per event; empty: no trace.
  std::function<void(const std::string&)> trace = {};
  // For reports. `told` gets each line of the trace. `watch` is called before the time advances.
  std::function<void(std::size_t host, const std::string& text)> told = {};
  std::function<void(const Simulation&)> watch = {};
  // Called when an agent's upgrade enters a stage.
  std::function<void(std::size_t host, const supervisor::UpgradeReport& report)> at_upgrade_stage =
      {};
  // For tests of the first set-up: its steps as a starting daemon finds them, and what runs one.
  std::function<std::vector<supervisor::SetupStep>()> setup_steps = {};
  std::function<void(std::size_t host, const std::string& name)> run_setup_step = {};
};

struct Violation {
  TimePoint at;
  std::string invariant;
  std::string what;
};

struct Repository {
  bool is_away = false;
  std::string system_id;  // of the database that has used it; empty: none has
  bool has_backup = false;
  TimePoint renewed{};  // its claim
  std::string renewed_by = {};
  Wal wal = {};  // with Options::replication
};

class Invariants;
class Replication;

class Simulation : private etcd_model::Surroundings {
 public:
  explicit Simulation(Options options);
  ~Simulation() override;

  TimePoint now() const { return queue_.now(); }
  void run_for(Duration time);
  // True once `holds` is true, which is checked ten times per second. False if that takes longer
  // than `limit`.
  bool run_until(const std::function<bool()>& holds, Duration limit);
  template <class Event>
  void at(Duration wait, Event&& event) {
    queue_.in(wait, std::forward<Event>(event));
  }

  void start(std::size_t host);  // the container starts with its disk, and is listed from now on
  void start_unlisted(std::size_t host);
  void vanish(std::size_t host);          // loses power or network, and does not answer
  void stop_container(std::size_t host);  // its processes die, and the machine refuses connections
  void kill_daemon(std::size_t host);     // etcd continues
  void start_daemon(std::size_t host);
  void kill_etcd(std::size_t host);     // with exit code 137, like any killed process
  void lose_disk(std::size_t host);     // of a stopped container; it gets a new id
  void lose_etcd(std::size_t host);     // the same, but PostgreSQL's data stays
  void pause(std::size_t host);         // SIGSTOP of all processes
  void suspend(std::size_t host);       // the whole machine
  void pause_daemon(std::size_t host);  // SIGSTOP to one process; the other one continues
  void pause_etcd(std::size_t host);
  void resume(std::size_t host);  // everything that is stopped
  void jump_wall_clock(std::size_t host, Duration by) { hosts_[host].wall_offset += by; }
  // The boot and steady clocks jump ahead without a suspension, as after a migration of the
  // machine.
  void leap_clock(std::size_t host, Duration by) {
    hosts_[host].boot_offset += by, hosts_[host].leapt_at = now();
  }
  // So much time passes on all clocks, in which nothing happens.
  void age(Duration by);
  void isolate(std::size_t host);
  void reconnect(std::size_t host);     // ends all cuts of its links
  void make_primary(std::size_t host);  // without Options::replication
  // Creates a stopped container again at another address, with its disk. The old address stays
  // listed.
  void change_address(std::size_t host);
  // Restarts a running container with this NODES; empty: the usual one.
  void set_nodes(std::size_t host, std::vector<std::string> entries);
  // installations.cpp: what Flux does to hosts.
  // Makes an unused host the machine with this number, which has a name and an address of its own.
  void rent(std::size_t host, std::size_t number);
  void uninstall(std::size_t host);  // kills the container, and deletes its volumes
  // Starts an unused host behind the address of another one, whose router forwards nothing to it.
  void start_twin(std::size_t host, std::size_t original);
  void set_instances(std::uint32_t instances);
  void set_copy_time(Duration time) { options_.copy_takes = time; }
  // The nodes learn of a change late, so these are the bounds of what they may still believe.
  std::pair<std::uint32_t, std::uint32_t> recent_instances() const;
  // True if no member, key of a node or line in a running node's /etc/hosts names this host.
  bool has_forgotten(std::size_t host) const;

  // A copy of the disk. restore_disk() returns false if the host has a new id since then.
  struct DiskCopy {
    std::uint64_t identities = 0;
    supervisor::NodeState persistent;
    std::optional<etcd_model::Model::DiskCopy> etcd;
  };
  DiskCopy copy_disk(std::size_t host) const;
  bool restore_disk(std::size_t host, const DiskCopy& copy);
  // Calls `then` once, when an agent reports one of these events within this time. Its argument is
  // the agent's host.
  void when_said(std::vector<supervisor::Say::Event> events, Duration within,
                 std::function<void(std::size_t)> then);
  void forget_traps() { traps_.clear(); }
  Now clocks(std::size_t host) const;
  WallPoint true_time() const;
  std::size_t host_called(const std::string& name) const;
  void input(std::size_t host, const supervisor::Input& input) {
    feed(host, hosts_[host].life, input);
  }

  // The functions below that return non-const references assume a change, and raise the version.
  Network& network() { return ++version_, network_; }
  const Network& network() const { return network_; }
  Flux& flux() { return flux_; }
  const Flux& flux() const { return flux_; }
  Repository& repository() { return repository_; }
  Host& host(std::size_t index) { return ++version_, hosts_[index]; }
  const Host& host(std::size_t index) const { return hosts_[index]; }
  std::size_t hosts() const { return hosts_.size(); }
  etcd_model::Model& etcd() { return ++version_, etcd_; }
  const etcd_model::Model& etcd() const { return etcd_; }
  Random& random() { return random_; }
  // For faults. Starts again for each fault, so that every policy gets the same faults for a seed.
  Random& fault_random() { return fault_random_; }
  void begin_fault_random(std::uint64_t seed) { fault_random_ = Random(seed); }
  const Options& options() const { return options_; }

  // The true state, not what nodes believe.
  // The current cluster; nullptr before the bootstrap.
  const etcd_model::Cluster* cluster() const;
  std::size_t voters() const { return cluster() == nullptr ? 0 : cluster()->voters().size(); }
  // Clusters that were replaced, or whose data was lost on all nodes, and the length of their logs
  // at that time.
  const std::map<ClusterId, std::size_t>& given_up() const { return given_up_; }
  // The nodes have founded another cluster in place of the current one.
  void give_up_cluster();
  // The same, but only if no host has data of the current cluster any more.
  void give_up_cluster_without_data();
  // The first primary of this etcd cluster.
  std::optional<std::size_t> postgres_leader() const { return postgres_leader_; }
  // nullptr without Options::replication.
  Replication* replication() { return replication_.get(); }
  const Replication* replication() const { return replication_.get(); }
  bool app_is_old() const { return app_is_old_; }
  bool has_own_list() const { return options_.list != "flux"; }
  // With NODES: true unless the list of some running node really lacks the host.
  bool lists(std::size_t backend, std::size_t host) const;
  bool is_voter(std::size_t host) const;
  bool is_member(std::size_t host) const;
  std::size_t leader_host() const;  // hosts() if there is none
  std::vector<record::Record> history() const;
  std::size_t evictions() const;  // completed removals of voters
  bool writable() const { return cluster() != nullptr && etcd_.can_commit(*cluster()); }
  // Until when the caller waits for etcd's answer to the removal of this member. If etcd removes
  // the member after that, the call was late.
  TimePoint removal_awaited_until(MemberId member) const {
    const auto found = removals_awaited_.find(member);
    return found == removals_awaited_.end() ? TimePoint{} : found->second;
  }
  // True if the host runs, both processes run, and its etcd follows a leader.
  bool works(std::size_t host) const;
  bool linked(std::size_t a, std::size_t b) const override;
  // Grows whenever a host, a process or a link may have changed. Results that depend only on these
  // can be cached.
  std::optional<std::uint64_t> version() const override { return version_ + etcd_.version(); }

  supervisor::NodeStatus snapshot(std::size_t host) const;
  bool has_problem(std::size_t host, const std::string& part) const;

  const std::vector<Violation>& violations() const { return violations_; }
  bool over() const;  // see Invariants::over
  void violate(const std::string& invariant, const std::string& what);
  // Counts a case that an invariant forbids and simulation/README.md allows. A trace shows
  // it, but its hash stays the same.
  void excuse(Excuse excuse);
  std::uint64_t trace_hash() const { return hash_; }
  std::uint64_t events() const { return events_; }
  // Counts of faults and other events.
  const std::map<std::string, std::uint64_t>& counts() const { return counts_; }
  void count(const std::string& what) { ++counts_[what]; }
  Scores& scores() { return scores_; }
  const Scores& scores() const { return scores_; }
  States& states() { return states_; }
  const States& states() const { return states_; }
  void trace(std::size_t host, const std::string& text);
  // Only for reports. Does not change the trace or its hash.
  void note(const std::string& text) const {
    if (options_.told)
      options_.told(hosts_.size(), text);
  }

 private:
  bool answers(std::size_t host) const override {
    return hosts_[host].there && !hosts_[host].stopped && !hosts_[host].etcd_hangs;
  }
  bool daemon_stands_still(std::size_t index) const {
    const Host& host = hosts_[index];
    return host.stopped || host.daemon_hangs || (host.daemon && host.daemon->writes);
  }
  void read_inbox(std::size_t host);
  supervisor::AgentConfig config(std::size_t host) const;
  void new_identity(std::size_t host);
  void boot_daemon(std::size_t host);
  void halt_processes(std::size_t host);
  void stop_clock(std::size_t host, bool suspended);
  void advance_etcd();
  void print(std::size_t host, const std::string& text) const;

  // daemon.cpp
  void feed(std::size_t host, std::uint64_t life, const supervisor::Input& input);
  void handle(std::size_t host, const supervisor::Input& input);
  void plan_tick(std::size_t host);
  void tick(std::size_t host);
  void see_processes(std::size_t host, std::uint64_t life);
  void try_ports(std::size_t host, std::uint64_t life);
  void plan_poll(std::size_t host, std::uint64_t life);
  void poll(std::size_t host, std::uint64_t life);
  bool lives(std::size_t host, std::uint64_t life) const {
    return hosts_[host].daemon != nullptr && hosts_[host].life == life;
  }

  // names.cpp
  std::vector<std::string> entries_of(std::size_t host) const;
  discovery::Resolved resolve(std::size_t asker, const std::string& name) const;
  void open_lookup(std::size_t host, std::uint64_t life);
  void look_up(std::size_t host, std::uint64_t life);

  // actions.cpp
  void perform(std::size_t host, supervisor::Actions actions);
  template <class Action>
  void dispatch(std::size_t host, Action& action);
  void perform(std::size_t host, supervisor::Send& action);
  void finish_writing(std::size_t host, supervisor::Actions rest);
  void perform(std::size_t host, const supervisor::AskEtcd& action);
  void perform(std::size_t host, const supervisor::Persist& action);
  void perform(std::size_t host, const supervisor::RunEtcd& action);
  void perform(std::size_t host, const supervisor::StopEtcd& action);
  void perform(std::size_t host, const supervisor::ArchiveEtcdData& action);
  void perform(std::size_t host, const supervisor::RestoreEtcd& action);
  void perform(std::size_t host, const supervisor::AskPostgres& action);
  void perform(std::size_t host, const supervisor::RunPatroni& action);
  void perform(std::size_t host, const supervisor::StopPatroni& action);
  void perform(std::size_t host, const supervisor::WriteHosts& action);
  void perform(std::size_t host, const supervisor::Say& action);
  void perform(std::size_t host, const supervisor::SwitchOver& action);
  void perform(std::size_t host, const supervisor::RunSetupStep& action);
  void perform(std::size_t host, const supervisor::EndWalReceiver& action);
  void perform(std::size_t host, const supervisor::RestartPostgres& action);
  void perform(std::size_t host, const supervisor::SendReport& action);
  void perform(std::size_t host, const supervisor::SetDatabaseAside& action);
  void perform(std::size_t host, const supervisor::GiveFirstAid& action);
  // A simulated host has one name for ever, so its Patroni waits until the node that had it before
  // is evicted.
  void perform(std::size_t, const supervisor::TakeName&) {
    count("happened: a node asked for another name");
  }
  // Simulated etcd data is lost, but never damaged.
  void perform(std::size_t host, const supervisor::SetMembershipAside&) {
    violate("sound-data-stays", hosts_[host].name);
  }
  void perform(std::size_t host, const supervisor::DeleteOldCopy& action);
  void perform(std::size_t host, const supervisor::CompareWal& action);
  void perform(std::size_t host, const supervisor::RunUpgradeStep& action);
  void perform(std::size_t host, const supervisor::SaveUpgradeAttempts& action);
  void note_upgrade_stage(std::size_t host);
  void perform(std::size_t, const supervisor::EndPooledSessions&) {
    count("happened: a pool ended its sessions");
  }
  // app_past.cpp
  supervisor::AppSeen app_as_flux_tells(std::size_t host);
  void write_to_repository();
  void perform(std::size_t host, const supervisor::LookAtRepository& action);
  void perform(std::size_t host, const supervisor::ReadCopy& action);
  supervisor::RepositorySeen look_at_repository(std::size_t host);
  bool restore_database(std::size_t host);  // false: it has failed
  // database.cpp
  void open_database(std::size_t host, std::uint64_t run);
  void make_database(std::size_t host);
  void lead(std::size_t host);
  void follow(std::size_t host, const std::string& system_id);

  void send(std::size_t from, std::size_t to, std::uint64_t to_life, Endpoint endpoint,
            gossip::Message message);
  void refuse(std::size_t host, const Endpoint& endpoint, Duration after);
  void ask(std::size_t host, std::size_t target, etcd_model::Ticket ticket, const etcd::Call& call);
  void answer(etcd_model::Ticket ticket, etcd::Result result, Duration after);
  void take_etcd_answers();
  void plan_time_out(TimePoint at);
  void time_out_requests();
  std::size_t host_at(const std::string& address) const;

  struct Trap {
    std::vector<supervisor::Say::Event> events;
    TimePoint until;
    std::function<void(std::size_t)> then;
  };
  void spring_traps(std::size_t host, supervisor::Say::Event event);
  struct Asked {
    std::size_t host = 0;
    std::uint64_t life = 0;
    supervisor::RequestId request;
    std::size_t target = 0;
    TimePoint deadline;
  };

  Options options_;
  Random random_;
  Random fault_random_{0};
  Queue queue_;
  Network network_;
  Flux flux_;
  std::vector<Host> hosts_;
  etcd_model::Model etcd_;
  std::map<etcd_model::Ticket, Asked> asked_;
  std::map<MemberId, TimePoint> removals_awaited_;
  etcd_model::Ticket last_ticket_ = 0;
  // Time of the timer for requests; never after the first deadline.
  TimePoint first_time_out_ = kNever;
  std::vector<Violation> violations_;
  std::unique_ptr<Invariants> invariants_;
  std::unique_ptr<Replication> replication_;
  std::map<std::string, std::uint64_t> counts_;
  mutable const etcd_model::Cluster* founded_ = nullptr;
  std::map<ClusterId, std::size_t> given_up_;
  mutable std::uint64_t looked_at_ = 0;
  std::vector<Trap> traps_;
  std::map<std::uint32_t, TimePoint> former_instances_;  // and until when each number held
  States states_;
  Scores scores_;
  std::uint64_t hash_ = 14695981039346656037ULL;
  std::uint64_t events_ = 0;
  std::uint64_t databases_ = 0;  // databases created so far
  std::optional<std::size_t> postgres_leader_;
  Repository repository_;
  bool app_is_old_ = false;
  Duration aged_{};
  std::uint64_t version_ = 0;
};

}  // namespace fluxpg::simulation
