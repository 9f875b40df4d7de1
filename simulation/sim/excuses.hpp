// Every case in which the checker accepts what an invariant forbids. simulation/README.md
// has the same list.
#pragma once

#include <string_view>

namespace fluxpg::simulation {

struct ExcuseText {
  const char* name;
  const char* what;
  const char* also_counted_as = nullptr;  // a published key of `counts` in the JSON output
};

inline constexpr ExcuseText kExcuses[] = {
    // Commits
    {"commits-lost-with-disks",
     "After an operator's `recover` or failover, commits were missing that no disk had any more."},
    {"commits-left-behind",
     "After an operator's `recover` or failover, commits were missing that only an absent node "
     "had."},
    {"late-promotion",
     "A node finished its promotion after it was replaced. It must still acknowledge nothing."},
    {"no-database-left", "Every copy of the database was lost, so no commit is expected."},
    {"standby-just-failed",
     "Planned work took down the last standby, because the other one had failed in the last 20 s."},
    {"first-step-to-secret",
     "The last standby took its first step to a new secret, after it had waited three minutes for "
     "a node that was down."},
    {"dumps-left-to-others", "A node's last dump expired while five other nodes had a newer one."},
    {"clock-leapt-in-repair",
     "A repaired node released the maintenance lock early, because its clock jumped past its 20 s "
     "wait."},
    {"full-while-commits-wait",
     "The primary's disk filled with WAL for an absent standby that its commits were waiting for."},
    // The cluster
    {"recovered-by-hand", "Most voters were lost, so the operator ran `fluxpgctl recover`."},
    {"rejoined-by-hand", "A node asked for `fluxpgctl recover --rejoin`, and the operator ran it."},
    {"unlisted-survivor",
     "In an app's first days, every node with data was unlisted, and down, cut off or misled by "
     "the "
     "API. So empty nodes made a second cluster. The run ends there.",
     "limit: second cluster, because all nodes of the first one were unlisted"},
    {"founding-not-heard",
     "A founder gave up its plan within 10 s after the others had committed it."},
    // Calls to etcd
    {"call-over-a-minute",
     "A removal reached etcd over a minute late, after its decision was closed.",
     "limit: a call took more than a minute"},
    {"late-call-changed-voters",
     "Such a call changed the voters while the next removal was on its way.",
     "limit: a late call changed the voters of the next removal"},
    {"late-call-cost-quorum",
     "A removal reached etcd after its deadline, and cost the majority. etcd cannot cancel one.",
     "limit: a late call removed the quorum"},
    {"second-failure",
     "A removal cost the majority, because another voter had failed in the last 3 s.",
     "limit: another voter failed within three seconds of a removal"},
    {"voter-without-disk",
     "A voter that had lost its disk counted as having applied the previous change."},
    {"learner-just-died",
     "A learner became a voter although its etcd had stopped in the last 12 s."},
    // Evictions
    {"member-just-returned",
     "A removal went on although the member had worked again for less than 8 s."},
    {"cut-from-remover",
     "A member counted as silent while a majority reached it, but the remover did not."},
    {"answer-before-question",
     "A node voted \"dead\" although the member had answered before the node's last question."},
    {"row-just-returned",
     "A member got the shorter wait of an unlisted node, because Flux had listed it again only "
     "briefly."},
    {"api-misled", "A member got that shorter wait within two minutes of wrong answers from Flux."},
    {"clock-leapt",
     "A wait ended early within two minutes after the remover's clock had jumped ahead."},
    {"address-unseen", "A member got that shorter wait after its address had changed."},
    {"three-seconds-early",
     "A wait ended up to 3 s early: silence counts from the last answer, not from the failure."},
    {"pause-just-set", "A removal was decided within 15 s after evictions were paused."},
    {"leave-just-cancelled",
     "A leave went on although it was cancelled, in the last 8 s or out of the remover's reach."},
    {"tolerated", "A scenario broke an invariant on purpose, and names it under `tolerates`."},
};

// A name that is not in the list does not compile.
class Excuse {
 public:
  consteval Excuse(
      const char* name) {  // NOLINT(google-explicit-constructor): callers write the name
    while (std::string_view(kExcuses[index_].name) != name)
      ++index_;
  }
  const ExcuseText& text() const { return kExcuses[index_]; }

 private:
  std::size_t index_ = 0;
};

}  // namespace fluxpg::simulation
