// Models PostgreSQL's replication and Patroni with quorum commit, to check that a failover loses no
// acknowledged commit.
//
// Every primary gets a new commit four times per second. It acknowledges a commit when enough
// standbys have flushed it. Patroni is version 4.0.7 with database/patroni/patches. fluxpg's part
// is the real code.
//
// The same class plays the nodes' disks, dumps, roles and clients, in the files of upkeep/.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "simulation/sim/commits/commit_check.hpp"
#include "simulation/sim/patroni_keys.hpp"
#include "simulation/sim/upgrade/upgrading.hpp"
#include "supervisor/core/postgres/disk/room.hpp"
#include "supervisor/core/postgres/health/diagnosis.hpp"
#include "supervisor/core/postgres/health/traffic_meter.hpp"

namespace fluxpg::simulation {

// A promotion without a proof skips so many timeline numbers.
constexpr std::uint32_t kUnseenTimelines = 10;
constexpr Duration kTtl = seconds(20);  // of Patroni's keys

class Replication {
 public:
  // Steps that are too short for a random fault to hit.
  enum class Moment : std::uint8_t {
    kVotesCounted,
    kTimelineClaimed,
    kPromoted,
    kRewinds
  };

  // What keeps PostgreSQL from starting, by its cure: clearing, a restart, a new copy, or none.
  enum class Hindrance : std::uint8_t {
    kNone,
    kLeftover,
    kOrphan,
    kDamage,
    kCurse
  };

  // What keeps a standby from streaming without any error, by its cure.
  enum class Standstill : std::uint8_t {
    kNone,
    kUntilRestart,
    kUntilRewind,
    kUntilClone
  };

  explicit Replication(Simulation& sim);

  void start(std::size_t host);  // Patroni
  void stop(std::size_t host);   // Patroni and PostgreSQL; what is flushed stays
  void lose_disk(std::size_t host);
  void write_hosts(std::size_t host, const supervisor::WriteHosts& file);
  void end_wal_receiver(std::size_t host);

  // Faults.
  void kill_postgres(std::size_t host);  // Patroni starts it again
  void hold_replay(std::size_t host, Duration lasts) {
    nodes_[host].replays_from = sim_.now() + lasts;
  }
  void hang_patroni(std::size_t host, Duration lasts) {
    nodes_[host].loops_from = sim_.now() + lasts;
  }
  // PostgreSQL takes no commit and no new standby, until this time has passed or it is killed.
  void sicken(std::size_t host, Duration lasts);
  // This node's daemon reports that it is sick, although it is not.
  void doubt(std::size_t host, Duration lasts);
  void fill_disk(std::size_t host, Duration lasts) { nodes_[host].full_until = sim_.now() + lasts; }
  // The next planned restart of this node's PostgreSQL takes so long.
  void slow_restart(std::size_t host, Duration lasts) { nodes_[host].restart_takes = lasts; }
  // Calls `then` with the next node that reaches this moment within this time.
  void when(Moment moment, Duration within, std::function<void(std::size_t)> then);
  void end_faults();

  // upkeep/ailments.cpp
  void hinder(std::size_t host, Hindrance hindrance);
  // `noticed`: a query has met the page. Otherwise only a search finds it.
  using Damage = supervisor::PagesSeen::Damage::Kind;
  void damage_pages(std::size_t host, bool noticed, Damage kind = Damage::kTable);
  void lose_wal(std::size_t host);  // no primary has the WAL that this standby needs
  void bring_to_standstill(std::size_t host, Standstill standstill);
  supervisor::ReplicaSeen compare_wal(std::size_t host);
  void change_to_bad_setting();
  // A process that replication does not need. `stays`: a debugger holds it.
  void freeze_process(std::size_t host, bool stays) {
    nodes_[host].is_frozen = true, nodes_[host].stays_frozen = stays;
  }
  void give_first_aid(std::size_t host, supervisor::GiveFirstAid::Kind kind);
  void perform(std::size_t host, const supervisor::ClearMap& order);
  void perform(std::size_t host, const supervisor::RebuildIndex& order);
  void delete_old_copy(std::size_t host);

  // upkeep/room.cpp
  void pile_up_wal(std::size_t host, Duration lasts) {
    nodes_[host].room.wal_piles_until = sim_.now() + lasts;
  }
  void stop_archive(std::size_t host, Duration lasts) {
    nodes_[host].room.archive_stops_until = sim_.now() + lasts;
  }
  void run_large_query(std::size_t host) { nodes_[host].room.query_runs = true; }
  void perform(std::size_t host, const supervisor::MeasureWalHolders&);
  void perform(std::size_t host, const supervisor::LimitWrites& limits) {
    nodes_[host].room.refuses = limits.refuses;
  }
  void perform(std::size_t host, const supervisor::EndQuery&) {
    nodes_[host].room.query_runs = false;
  }
  void perform(std::size_t host, const supervisor::EndWriters&);
  void perform(std::size_t host, const supervisor::FreeWal& step);
  void perform(std::size_t host, const supervisor::GiveUpWayBack& order);
  // All nodes get a dump of one size, and then their data grows by the other until the faults end.
  void dump_and_grow(std::uint64_t dump, std::uint64_t growth);

  // upkeep/dumps.cpp
  supervisor::DumpSettings dump_settings() const;
  void perform(std::size_t host, const supervisor::DeleteDumps& order);
  void perform(std::size_t host, const supervisor::RunDumpTask& task);

  // upkeep/variables.cpp
  // All nodes get a setting that needs a restart, a new secret, or one by one a new password.
  void change_setting();
  void change_secret();
  void change_password(Duration within);
  void mistype_password(std::size_t host, Duration lasts);
  void alter_role_of_replication();
  void perform(std::size_t host, const supervisor::ReadSettings&);
  void perform(std::size_t host, const supervisor::RestartPrograms&);
  void perform(std::size_t host, const supervisor::ReadRoles&);
  void perform(std::size_t host, const supervisor::SetPassword& order);
  void perform(std::size_t host, const supervisor::MendRoles&);
  bool changes_secret() const;

  // upkeep/vitals.cpp
  void perform(std::size_t host, const supervisor::AskOpinion& ask);

  // copies.cpp
  void write_to(Repository& repository);
  // Of the clone or restore that ends next; nullopt: there is none.
  std::optional<Duration> time_until_copy_ends() const;
  void advance_copies(Duration by);
  supervisor::CopySeen read_copy(std::size_t host) const;
  supervisor::CopySeen end_of(const Wal& wal) const;

  // upkeep/clients.cpp
  void run_clients(std::size_t host, Duration lasts);
  void hold_transaction(Duration lasts) { long_transaction_until_ = sim_.now() + lasts; }
  void perform(std::size_t host, const supervisor::FindMoveObstacle&);
  void perform(std::size_t host, const supervisor::SetRoute& order);
  void perform(std::size_t host, const supervisor::EndIdleReaders&);
  bool leads_clients_to_primary(std::size_t host) const;

  // planned_work.cpp: what the agents ask for. `asker` is the agent's host.
  using Answer = std::function<void(const supervisor::PatroniAnswered&)>;
  void order_switchover(std::size_t asker, std::size_t primary, std::size_t successor,
                        const Answer& answer);
  void order_restart(std::size_t asker, std::size_t host, bool if_pending, const Answer& answer);
  void stop_after_leave(std::size_t host);
  void set_aside(std::size_t host, bool for_good);
  void configure(std::size_t host, const supervisor::RunPatroni& run);
  std::map<std::string, bool> standbys_of(std::size_t host) const;

  // upgrade/steps.cpp
  Upgrading& upgrading(std::size_t host) { return nodes_[host].upgrading; }
  const Lineage& lineage(std::size_t host) const { return nodes_[host].lineage; }
  supervisor::UpgradeSettings upgrade_settings(std::size_t host) const;
  void tell_of_upgrade(std::size_t host);
  void run_upgrade_step(std::size_t host, const supervisor::RunUpgradeStep& order,
                        std::size_t source);
  void end_upgrade_step(std::size_t host);

  // Operators. A request returns false if Patroni refuses it.
  bool switch_over(std::size_t candidate);
  bool force_failover(std::size_t candidate);

  supervisor::PostgresPlace place(std::size_t host) const;
  std::optional<std::size_t> primary() const { return check_.primary(); }
  bool has_copy(std::size_t host) const { return nodes_[host].data && !nodes_[host].rewinds; }
  bool rewinds(std::size_t host) const { return nodes_[host].rewinds; }
  bool copies(std::size_t host) const { return nodes_[host].copy_needs.has_value(); }
  bool streams(std::size_t host) const { return nodes_[host].receives; }
  std::size_t missing_on(std::size_t host) const { return check_.missing_in(nodes_[host].wal); }
  bool every_copy_is_lost() const;

 private:
  enum class Role : std::uint8_t {
    kDown,
    kStandby,
    kPrimary
  };
  using Position = std::pair<std::uint32_t, std::size_t>;  // timeline and end
  struct Sender {
    std::size_t flushed = 0;
    TimePoint since;
  };
  // What takes room on a node's volume, in bytes.
  struct Room {
    // By host. This node's own stands for a node that is gone.
    std::map<std::size_t, std::uint64_t> slots;
    std::uint64_t unarchived = 0, temporary = 0;
    supervisor::health::DumpFiles dumps;
    std::uint64_t grown = 0, grows_to = 0;  // the data
    TimePoint wal_piles_until{}, archive_stops_until{};
    bool query_runs = false;
    bool refuses = false;  // writes
    supervisor::health::Budget budget;
    // For the invariant: writes needed the room, even without the temporary files.
    TimePoint was_short_at{};
    bool frees_wal = false;
  };
  struct Node {
    // Disk.
    bool data = false;
    bool rewinds = false;  // the data is of no use until that ends
    Wal wal;               // all that was received
    std::size_t flushed = 0;
    std::size_t replayed = 0;
    TimePoint replays_from{};
    std::vector<Wal> kept;  // set aside for good
    TimePoint full_until{};
    Lineage lineage;
    // Planned work.
    Upgrading upgrading;
    bool needs_restart = false;
    int secret_steps = 0;  // still to do
    int password = 0;      // the value of its variable
    Duration restart_takes{};
    TimePoint starts_from{};
    bool keeps_data = false;
    // Ailments.
    Hindrance hindrance = Hindrance::kNone;
    std::uint64_t hindrance_id = 0, damage_id = 0;
    ConditionTimer fails;
    bool on_trial = false, is_frozen = false, stays_frozen = false, refuses_setting = false;
    std::vector<std::uint64_t> searches_for, searched_for;
    TimePoint search_ends{};
    Damage damage = Damage::kTable;
    bool damage_is_known = false, lacks_wal = false;
    Standstill standstill = Standstill::kNone;
    bool was_unfit = false;  // at the last comparison of its WAL
    std::optional<WallPoint> old_copy;
    std::uint64_t wants_sound_copy = 0;
    std::uint64_t asked_at = 0;  // the number of ailments when it asked for that
    Room room;
    // Clients.
    TimePoint clients_work_until{};
    supervisor::health::TrafficMeter::Counts counts;
    std::uint64_t counted_run = 0;
    std::optional<supervisor::health::TrafficMeter> meter;
    TimePoint wanted_to_move_at{};
    supervisor::ClientRoute route;
    // Only for the invariants.
    TimePoint taken_down_at{};  // by planned work; TimePoint{}: it is back
    std::uint64_t taken_down_run = 0;
    TimePoint repair_waits_until = kNever;  // on its own boot clock, which may leap
    TimePoint confirmed_at{};
    TimePoint dispensable_at{};  // when the others last had a reason to stop waiting for it
    // What its daemon has measured.
    std::uint64_t daemon_life = 0;  // 0 also while it hangs
    std::uint64_t agent_life = 0;
    supervisor::health::Findings findings;
    // PostgreSQL.
    Role role = Role::kDown;
    std::uint64_t run = 0;                // changes when PostgreSQL ends
    std::optional<std::size_t> upstream;  // primary_conninfo
    bool receives = false;
    bool has_received = false;  // in this run; until then pg_last_wal_receive_lsn() is NULL
    std::uint64_t session = 0;  // changes when the WAL receiver ends
    // PostgreSQL, as the primary.
    HostSet names;  // synchronous_standby_names: ANY `needed` (names); empty: any standby
    std::size_t needed = 0;
    std::map<std::size_t, Sender> senders;
    std::size_t answered = 0;  // clients wait for the records after these
    bool shuts_down = false;   // takes no more commits
    TimePoint sick_since{};
    TimePoint sick_until{};
    TimePoint doubted_until{};
    TimePoint leads_since{};
    // Patroni.
    bool patroni = false;
    std::uint64_t life = 0;  // changes when Patroni ends
    std::uint64_t turn = 0;  // its next loop
    TimePoint loops_from{};
    bool busy = false;                   // starts, copies, rewinds, races or promotes
    std::optional<Duration> copy_needs;  // the time that is left of its clone or restore
    TimePoint was_primary_at{};
    std::string standing;          // its tag
    std::int64_t voted_under = 0;  // the revision of /sync for which its member key has its vote
    bool crashed_as_primary = false;
    bool promotes = false;
    std::int64_t raced_under = 0;  // revision of /sync
    TimePoint races_since{};
    TimePoint alone_since = kNever;
    std::int64_t alone_under = 0;  // as in RunPatroni
    bool leaves = false;
    TimePoint seen_at{};                           // when it last renewed its member key
    std::map<std::string, std::string> addresses;  // of the other nodes, from /etc/hosts
  };
  struct Race {
    PatroniKeys keys;
    Position position;
    std::size_t votes = 0;
    std::size_t ahead = 0;
    std::size_t open = 0;      // nodes that have not answered yet
    bool called_back = false;  // a voter reaches the PostgreSQL of the candidate
    bool reaches_voter = false;
    bool lost = false;
    bool early = false;  // a voter still followed the old primary
  };
  struct Sent {
    std::size_t primary = 0;
    std::size_t standby = 0;
    std::uint64_t session = 0;  // of the standby
    std::size_t end = 0;
    TimePoint at;
  };
  struct Trap {
    Moment moment;
    TimePoint until;
    std::function<void(std::size_t)> then;
  };

  // replication.cpp: time, links and etcd.
  void tick();
  void watch_keys();
  void expire_keys();
  bool obeys(PatroniRule rule) const { return seen_.options().without_rule != rule; }
  bool stands_still(std::size_t host) const {
    return !seen_.host(host).there || seen_.host(host).stopped;
  }
  bool connects(std::size_t a, std::size_t b, Service service) const;
  // True if `primary` is one, and the node reaches it under its name. A fence prevents that.
  bool reaches_primary(std::size_t host, std::size_t primary) const;
  // Runs `then` in this node's Patroni. If that is stopped, it waits. If it has ended meanwhile,
  // nothing happens.
  void later(std::size_t host, Duration wait, std::function<void()> then);
  Duration soon() { return milliseconds(5) + sim_.random().below(milliseconds(60)); }
  // `then` gets the new revision; 0 if the transaction failed, or if no etcd answers.
  void write(std::size_t host, etcd::Txn txn, std::function<void(std::int64_t)> then = {});
  bool write_now(std::size_t host, const etcd::Txn& txn);
  void reach(Moment moment, std::size_t host);

  // upkeep/vitals.cpp
  void look_around(std::size_t host);
  void meet_new_daemon(std::size_t host);
  void examine(std::size_t host);
  supervisor::ServerExamined examined(std::size_t host) const;
  void tell_agent(std::size_t host, Duration after, supervisor::Input input);

  // upkeep/clients.cpp
  void measure_clients(std::size_t host);
  void tell_of_server(std::size_t host);

  // upkeep/variables.cpp
  void tell_of_variables(std::size_t host);
  void tell_all_of_variables();

  // copies.cpp: how a node gets its data.
  void get_data(std::size_t host, const PatroniKeys& keys);
  void create(std::size_t host);
  void clone(std::size_t host, std::size_t primary);
  void restore(std::size_t host);
  void copy_while(std::size_t host, std::function<bool()> goes_on, std::function<void()> then);
  void copy_data(std::size_t host, std::size_t primary);
  void end_failed_restore();

  // upkeep/ailments.cpp
  void tell_of_data(std::size_t host);
  void check_repair(std::size_t host);
  void rewind_for_agent(std::size_t host);
  void search_pages(std::size_t host);
  void note_request_for_sound_copy(std::size_t host);
  void mend(std::size_t host, const std::string& path);
  bool may_pass_for_sound(const Node& copy, std::size_t host) const;  // to that host
  bool has_sound_copy_beside(std::size_t host) const;

  // upkeep/room.cpp
  void use_room(std::size_t host);
  void measure_disk(std::size_t host);
  void check_full_disk(std::size_t host, const supervisor::DiskSeen& seen);
  supervisor::DiskSeen disk_of(std::size_t host) const;
  void check_discard(std::size_t host, const supervisor::FreeWal& step);

  // planned_work.cpp
  void check_work(std::size_t host, bool planned);
  void is_back(std::size_t host);
  void check_removal(std::size_t host, const std::string& how);
  void await_switchover(std::size_t successor, TimePoint until, const Answer& answer);
  void await_start(std::size_t host, std::uint64_t life, const Answer& answer);

  // upgrade/steps.cpp
  bool plays_upgrade() const;
  supervisor::UpgradeDiskSeen upgrade_disk(std::size_t host) const;
  bool complete_upgrade_step(std::size_t host, const supervisor::RunUpgradeStep& order,
                             std::size_t source);
  void end_patroni(std::size_t host);
  void switch_version(std::size_t host);
  void check_decision();
  void check_version_of_commit(std::size_t host);

  // streaming.cpp: PostgreSQL.
  void set_role(std::size_t host, Role role);
  void end_postgres(std::size_t host);
  void set_upstream(std::size_t host, std::optional<std::size_t> primary);
  void connect(std::size_t host, std::uint64_t session);
  void stream(std::size_t primary);
  bool arrives(const Sent& sent, void (Replication::*again)(const Sent&));
  void receive(const Sent& sent);
  void confirm(const Sent& sent);
  void acknowledge(std::size_t primary);

  // patroni.cpp: Patroni's loop.
  void plan_loop(std::size_t host, Duration wait);
  void loop(std::size_t host);
  void act(std::size_t host, const PatroniKeys& keys);
  void act_as_leader(std::size_t host, const PatroniKeys& keys);
  void announce(std::size_t host, const PatroniKeys& keys);
  void start_postgres(std::size_t host, const PatroniKeys& keys);
  void drop_data(std::size_t host);
  void demote(std::size_t host, const std::string& why);
  void follow(std::size_t host, std::size_t primary);
  std::size_t wanted_confirmations() const { return seen_.options().instances < 5 ? 1 : 2; }
  std::vector<std::size_t> active_standbys(std::size_t host) const;
  void adjust(std::size_t host, const SyncKey& sync, std::int64_t revision,
              bool has_just_gone_alone = false);
  HostSet wanted_standbys(std::size_t host, const SyncKey& sync) const;
  bool must_yield(std::size_t host, const PatroniKeys& keys, bool may_still_start) const;

  // election.cpp: how a node becomes the primary.
  void hand_over(std::size_t host, const PatroniKeys& keys);
  bool answers(std::size_t host, std::size_t asked) const;
  Position position(std::size_t host) const;
  void race(std::size_t host, const PatroniKeys& keys);
  void count_vote(std::size_t voter, Race& race) const;
  void decide(std::size_t host, const Race& race);
  void acquire(std::size_t host, const PatroniKeys& keys);
  void promote(std::size_t host, const PatroniKeys& keys);
  void lead(std::size_t host, const SyncKey& sync);
  void open_for_writes(std::size_t host);

  // commits/losses.cpp: the invariants about going on without a node.
  bool may_be_given_up(std::size_t host) const;
  bool was_dispensable(std::size_t host) const;
  void check_going_alone(std::size_t host, const HostSet& standbys);
  bool accept_announced_loss(std::size_t host);
  void accept_loss(std::size_t host, const PatroniKeys& keys);

  Simulation& sim_;
  const Simulation& seen_;  // const, so that reading does not raise the version
  PatroniStore store_;
  CommitCheck check_;
  std::vector<Node> nodes_;
  std::vector<Trap> traps_;
  std::uint64_t ticks_ = 0;
  std::size_t restorer_ = 0;  // the node that has begun a restore last
  bool created_ = false;
  bool setting_is_bad_ = false;
  bool has_clients_ = false;
  bool plays_variables_ = false;
  TimePoint secret_changed_at_{};
  int password_ = 0;  // of the role and its record
  int newest_password_ = 0;
  bool role_lacks_rights_ = false;
  std::uint64_t dump_bytes_ = supervisor::health::kMb;
  TimePoint long_transaction_until_{};
  std::uint64_t ailments_ = 0;
  TimePoint faults_ended_at_{};
  std::uint32_t reigns_ = 0;
  std::string decided_ = kDatabase;
  // Of each new version, without those that were discarded.
  std::map<std::string, int> complete_copies_;
  std::optional<std::size_t> elected_;  // took the leader key last
  std::int64_t watched_ = 0;            // revision of the leader key
  std::int64_t replaced_ = 0;           // revision of fluxpg's key `replaced`
  TimePoint lease_ends_{};              // of the leader key
};

}  // namespace fluxpg::simulation
