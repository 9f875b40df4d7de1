// Carries out one membership change exactly once, from its decision record in etcd to its end.
//
// 1. Open: write the record with the quorum certificate. Compared: the remover key, and the record
//    as the ballot found it.
// 2. Refute: close it if the member proves to be alive, this process opened it, and no call was
//    sent yet.
// 3. Last look: ask the etcds that remain and the one of the member itself.
// 4. Call: read the remover key, the record and a linearizable member list once more, then call
//    etcd through the own node.
// 5. Close as done when the list shows the change. Until then call again. If no call is allowed any
//    more, close as void after 60 s.
//
// Only the remover closes a decision. A call of an earlier remover may still be on its way, and
// etcd cannot be told to ignore it.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/etcd/membership/remover_lease.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

class ChangeExecutor {
 public:
  // Writes the decision. `revision`: of the record, when the ballot was opened or the plan was
  // made.
  void open(const Now& now, const Observation& observed, const RemoverLease& lease,
            record::Change change, verdict::Certificate certificate, verdict::Electorate electorate,
            Epoch revision, Effects& out);
  // Continues the open decision, also if another node opened it. Only the remover does this.
  void tick(const Now& now, const Observation& observed, const RemoverLease& lease, Effects& out);
  void handle(const Now& now, const Observation& observed, const RemoverLease& lease,
              EtcdView& view, ChangeStep step, const etcd::Result& result, Effects& out);

  bool busy() const { return step_ != Step::kIdle; }
  // What the open decision waits for. Empty: nothing.
  const std::string& waits_for() const { return waits_for_; }
  // Why the open decision is not carried out. Empty: it is.
  const std::string& flaw() const { return flaw_; }

 private:
  using Step = ChangeStep;
  static bool leave_still_valid(const Observation& observed, const record::Record& record);
  bool victim_lives(const Observation& observed, const record::Record& record) const;
  static std::string flaw_of(const Observation& observed, const record::Record& record);
  bool opened_under_current_key(const RemoverLease& lease) const;
  const record::Record* current(const Observation& observed) const;
  void ask(Step step, etcd::Call call, Duration deadline, Effects& out);
  bool has_answered_by_vote(const Now& now, const Observation& observed,
                            const record::Record& record, MemberId voter) const;
  void look(const Now& now, const Observation& observed, const record::Record& record,
            Effects& out);
  void check_remaining_etcds(const Now& now, const Observation& observed,
                             const record::Record& record, Effects& out);
  void ask_subject(const Now& now, const Observation& observed, const record::Record& record,
                   Effects& out);
  void read_back(const Now& now, const Observation& observed, Effects& out);
  void took_status(const Now& now, const Observation& observed, const RemoverLease& lease,
                   Step step, const etcd::Result& result, Effects& out);
  void took_read_back(const Now& now, const Observation& observed, const RemoverLease& lease,
                      const etcd::RangeResult& range, Effects& out);
  void took_list(const Now& now, const Observation& observed, const RemoverLease& lease,
                 const etcd::MemberList& list, Effects& out);
  void took_call(const Now& now, const Observation& observed, const RemoverLease& lease,
                 EtcdView& view, const etcd::Result& result, Effects& out);
  void close(const Now& now, const Observation& observed, const RemoverLease& lease,
             record::Outcome outcome, const std::string& detail,
             const std::vector<etcd::Member>& members, Effects& out);
  static etcd::Call call_for(const record::Change& change);

  // What this process knows about the open decision. Another decision starts a new attempt.
  struct Attempt {
    Epoch epoch;
    // When this node first saw the decision; only later answers show that the member is alive.
    TimePoint since{};
    // Revision of the remover key when this process opened it; 0: another process did.
    std::int64_t opened_under = 0;
    TimePoint last_call{};   // TimePoint{}: this process has not called etcd for it
    TimePoint unclear_at{};  // when a call last had no clear answer; TimePoint{}: never
    // The learner's etcd, or too many of the etcds that remain, did not answer.
    bool silent = false;
  };

  Step step_ = Step::kIdle;
  record::Record writing_;  // while kOpening or kClosing
  Attempt attempt_;
  std::vector<MemberId> remaining_;  // voters that stay, whose etcd is still to be asked
  MemberId asked_;                   // the voter that is being asked
  std::size_t answered_ = 0;         // how many of them have answered
  TimePoint looked_at_key_{};        // when the remover key was last read before a call
  TimePoint not_before_{};           // the next try
  std::string waits_for_;
  std::string flaw_;
  // Revision of the record and version of the view that flaw_ is about.
  std::optional<std::pair<Epoch, std::uint64_t>> flaw_for_;
};

}  // namespace fluxpg::supervisor
