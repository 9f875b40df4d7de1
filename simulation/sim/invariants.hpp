// All invariants, with the reason for each. They are checked after every event.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/condition_timer.hpp"
#include "simulation/sim/simulation.hpp"

namespace fluxpg::simulation {

struct InvariantText {
  const char* name;
  const char* why;
};

inline constexpr InvariantText kInvariants[] = {
    {"one-open-decision",
     "Two changes at the same time can together remove the quorum, even if each one is safe. So an "
     "open decision is closed, and never "
     "overwritten."},
    {"certified-removal",
     "A voter is removed only if an open decision has valid votes from a majority of the current "
     "voters."},
    {"recorded-change",
     "Each membership change needs an open decision. Otherwise an old or unplanned call has "
     "changed the cluster."},
    {"one-effect-per-decision",
     "A decision may change the membership only once, because the votes were only for the first "
     "change."},
    {"nobody-alive-is-decided",
     "A member that worked and was connected to a majority during the whole ballot is healthy, and "
     "must not be removed."},
    {"quorum-survives",
     "If the live voters were a majority before a removal, they must be one after it."},
    {"epochs-grow",
     "Each decision has a higher epoch than all before. Otherwise an old decision could pass for a "
     "new one."},
    {"one-cluster", "A second etcd cluster means a second, empty database that accepts writes."},
    {"no-recovery-beside-a-majority",
     "A recovery while the majority still works creates a second database that accepts writes."},
    {"no-data-touched-under-etcd", "Moving the data of a running etcd can destroy the only copy."},
    {"no-spinning", "A busy loop in the agent takes the CPU time that PostgreSQL needs."},
    {"honest-vote",
     "A node must not vote 'dead' if the member's etcd has just answered it, or if the node itself "
     "was just stopped."},
    {"applied-before-next",
     "A majority of the remaining voters must have applied the previous change before the next "
     "removal. Otherwise they can be left with an "
     "old member list and no quorum."},
    {"patience",
     "A reboot must not cause an eviction: a voter must be silent for 15 s, and for 60 s if it is "
     "listed. "
     "If only its etcd is silent, "
     "ten minutes."},
    {"nobody-alive-is-called",
     "A member can return after the decision. If it works and the remover can reach it, it must "
     "not be removed."},
    {"paused-evicts-nobody", "While an operator has paused evictions, no voter may be evicted."},
    {"shadow-touches-nothing",
     "With EVICTIONS=shadow, a node may only report decisions. It must not change the membership."},
    {"promoted-alive",
     "Promoting a dead learner creates a dead voter, and the next failure can stop writes."},
    {"no-surplus-voter",
     "An even number of voters survives no more failures than one voter less, and loses its quorum "
     "more easily."},
    {"patroni-after-founding",
     "Before the bootstrap is committed, another plan may replace it. A database created in that "
     "time would be a second one."},
    {"one-database",
     "A new database next to an existing one would be empty, and would accept writes in its "
     "place."},
    {"one-patroni-per-name",
     "An empty Patroni with the primary's name deletes the leader key, and elections count votes "
     "by name."},
    {"furthest-copy-leads",
     "If the first primary lacks data that another copy has, acknowledged writes are lost."},
    {"acknowledged-commits-survive",
     "A client was told that its commit is kept, so every later primary must have it."},
    {"waits-for-standbys",
     "A commit on one disk is lost with it. A primary goes on alone only when no standby with "
     "every commit may return; if strict, never."},
    {"last-standby-stays",
     "If planned work takes down the last standby that confirms commits, writes stop, and then go "
     "to one disk only."},
    {"one-node-down",
     "Planned work waits until the last node that it took down is back. Two at once can cost the "
     "majority."},
    {"one-version",
     "An upgrade needs two complete copies, and only the version that it has decided on is used."},
    {"only-copy-stays",
     "A database that is deleted or rewound after a recovery may hold the only copy of a commit."},
    {"remedy-once",
     "A new copy that has never worked shows that the fault is elsewhere. Another one would only "
     "load the primary."},
    {"writes-come-first",
     "WAL that is held for an absent standby must give way before a disk counts as full."},
    {"way-back-stays",
     "The last dump or the old version is given up only on a nearly full disk, and only if that "
     "makes room for writes."},
    {"last-dump-stays",
     "A node's last dump goes only as a way back that is given up, never because it has expired or "
     "is in the way."},
    {"writers-stay", "Sessions are ended for filling the disk only while writes are refused."},
    {"readers-stay", "A standby ends its idle readers only if they then get a better server."},
    {"password-is-agreed",
     "A password that only one node has may be mistyped, and would lock the application out."},
    {"wal-stays",
     "WAL is discarded only beside a sound copy or for a write that needs its room, step by step, "
     "and never under a commit."},
    {"set-aside-only-if-removed",
     "If a node moves its etcd data aside while it is still a member, the cluster loses a copy."},
    {"leaves-on-its-own-wish",
     "A live member leaves for good only if its operator ordered the leave and has not cancelled "
     "it."},
    {"no-amnesia",
     "An etcd that has voted must never start with an empty disk, because it has forgotten its "
     "votes. It ends with exit code 2."},
};

// The vote that this request writes to etcd; nullopt: it is another request.
std::optional<verdict::Vote> vote_left(const supervisor::AskEtcd& ask, const std::string& app);

class Invariants {
 public:
  Invariants(Simulation& simulation, std::string app)
      : sim_(simulation), seen_(simulation), app_(std::move(app)) {}
  void check();
  // True if something has happened that the rules allow, but after which the invariants no longer
  // apply. The rest of the run is then not checked.
  bool over() const { return over_; }
  // Call saw() just before a node handles an input or carries out an action, and disturbed() when a
  // stopped machine continues.
  void saw(std::size_t host, const supervisor::Input& input);
  // Checks the new votes of an agent at once. A slow disk may delay them, and what the node learns
  // in that time cannot change them.
  void saw_signed(std::size_t host, const supervisor::Actions& actions);
  void saw(std::size_t host, const supervisor::Action& action);
  void disturbed(std::size_t host);
  // Call this when the etcd data of all nodes is lost. The next cluster then counts as the first
  // one.
  void begin_anew();

 private:
  // What the simulator knows about one machine.
  struct Observed {
    std::uint64_t life = 0;  // the run of the daemon that all of this belongs to
    // Ballots that arrived: time and member under ballot.
    std::map<Nonce, std::pair<TimePoint, MemberId>> ballots;
    std::set<Nonce> voted;
    std::map<MemberId, TimePoint> etcd_answered;  // when each etcd last answered this node
    TimePoint disturbed_at{};
    struct Cut {
      TimePoint since{};
      // End of the cut; a later decision can still be about the time of the cut.
      TimePoint until = kNever;
    };
    std::map<std::size_t, Cut> cuts;  // voters from which it is cut off
    TimePoint last_well{};
    TimePoint well_before{};                // end of the previous period in which it was healthy
    TimePoint daemon_heard_since = kNever;  // the daemon runs, and reaches a majority of the voters
    ConditionTimer
        can_call;  // its daemon runs, gets true answers from the API, and reaches all other hosts
    TimePoint etcd_up{};
    bool leaves = false;             // its operator ordered a leave; a lost disk forgets it
    TimePoint stays_since = kNever;  // since when the leave is cancelled
    bool is_well = false;            // result of the last look_at_all()
    bool etcd_is_up = false;
    // When one backend listed the address.
    struct Row {
      TimePoint since{};   // start of the last period
      TimePoint last{};    // end of the last period
      TimePoint before{};  // end of the period before
    };
    std::vector<Row> rows;
  };
  void check_clusters();
  bool every_survivor_is_unlisted() const;
  bool another_just_fell_silent(const etcd_model::MembershipChange& change);
  void check_record();
  void check_change(const etcd_model::MembershipChange& change);
  void check_certificate(const etcd_model::MembershipChange& change, const record::Record& record);
  void check_processes();
  // Looks for its name in the member list, because its disk may be empty.
  bool has_vote(std::size_t host) const;
  void check_decision(const record::Record& record);
  void check_patience(std::size_t host, const record::Record& record);
  Duration cut_for(std::size_t host, std::size_t remover);
  void check_promotion(const etcd_model::MembershipChange& change);
  void check_applied(const etcd_model::MembershipChange& change);
  void saw_ballot(std::size_t host, const verdict::Ballot& ballot);
  void saw_keys(std::size_t host, const etcd::RangeResult& range);
  void check_vote(std::size_t host, const verdict::Vote& vote);
  void check_call(std::size_t host, MemberId victim);
  bool wants_to_leave(std::size_t host, Duration lag);
  void note_health();
  void see_who_works();
  void look_at_all();
  void note_pause();
  void note_listed();
  void note_unlinked(std::size_t host);
  bool can_call_all(std::size_t host) const;
  bool daemon_is_heard(std::size_t host) const;
  Observed& observed(std::size_t host);
  bool well(std::size_t host) const;
  bool well_now(std::size_t host) { return see_who_works(), well(host); }

  Simulation& sim_;
  const Simulation& seen_;  // const, so that reading does not raise the version
  std::string app_;
  std::uint64_t commits_seen_ = 0;
  std::int64_t record_revision_ = 0;
  std::optional<record::Record> record_;
  bool over_ = false;
  TimePoint called_at_{};        // when a node last asked etcd to remove a voter
  TimePoint late_removal_at_{};  // when etcd last carried out a call that came too late
  std::int64_t last_open_ = 0;
  bool founded_seen_ = false;
  TimePoint founded_at_{};
  std::map<std::int64_t, int> effects_;
  TimePoint health_noted_{};
  std::optional<std::uint64_t> health_as_of_;  // Simulation::version() at that time
  std::vector<bool> works_;
  std::vector<std::size_t> voters_;  // their hosts; hosts() for voters that run on no host
  std::vector<int> exit_codes_;
  TimePoint listed_noted_{};
  TimePoint misled_at_{};
  std::int64_t pause_ = 0;  // the revision at which evictions were paused; 0: they are not
  TimePoint paused_since_ = kNever;
  std::vector<Observed> observed_;
};

}  // namespace fluxpg::simulation
