// Carries out one membership change exactly once, from its decision record in etcd to its end.
//
// 1. Open: write the record, with the certificate if a voter is removed.
// 2. Refute: close it if the victim proves to be alive, and no call can have been sent yet.
// 3. Last look: ask the etcds that remain, and that of the member itself (last_look.cpp).
// 4. Call: read the remover key, the record and a linearizable member list once more, and then call
//    this node's etcd.
// 5. Close as done when etcd confirms the change. Until then, repeat from 3. While there is an
//    objection (objections.hpp), call nothing. Close as void once 60 s have passed since this node
//    became the remover, and since its last call. If they have passed already, that is at once.
//
// Two nodes can both believe that they are the remover. They still cannot make two changes:
// - The record is one key. Each write of it compares the revisions of the record and of the remover
//   key. So a former remover can neither open nor close a decision. And no decision is opened
//   before the last one is closed.
// - etcd's calls for members compare nothing, so a former remover's call can still arrive. But that
//   call is for the open decision, which the new remover continues with the same call. A repeated
//   call changes nothing more.
// - So the only danger is a call that arrives after its decision was given up. A remover gives one
//   up only if it knows that each call was refused or never sent, or 60 s after the last one can
//   have been sent. A call follows its sender's read of the key within 5 s, and has a deadline of
//   5 s. This step rests on time: on no call being under way for that long.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "supervisor/core/etcd/membership/remover_lease.hpp"
#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/interface/reasons/membership.hpp"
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
  // What the open decision waits for.
  const std::optional<Delay>& delay() const { return delay_; }
  // What is wrong with its record. Every node checks that, for `status`.
  const std::optional<Objection>& flaw() const { return flaw_; }

 private:
  using Step = ChangeStep;

  static constexpr Duration kAskAgain =
      seconds(5);  // a member that was silent, or an etcd that refused
  static constexpr Duration kReadAgain = milliseconds(500);  // after a failed or outdated read

  // What one step works with.
  struct Context {
    const Now& now;
    const Observation& observed;
    const RemoverLease& lease;
    Effects& out;
  };

  // What this process knows about the open decision. Another decision starts a new attempt.
  struct Attempt {
    Epoch epoch;        // the record's revision, which names the decision
    TimePoint since{};  // when this node first saw the decision; only later signs of life refute it
    // The revision of the remover key with which this process opened it; nullopt: another one did.
    std::optional<std::int64_t> opened_under = {};
    std::optional<TimePoint> last_call = {};     // of this process
    std::optional<TimePoint> unclear_call = {};  // when one of them last had no clear answer
    bool last_look_failed = false;
  };

  // change_executor.cpp
  void observe_record(const Now& now, const Observation& observed);
  const record::Record* current(const Observation& observed) const;
  void carry_on(const Context& context, const record::Record& record);
  std::optional<Objection> objection_to(const Context& context, const record::Record& record) const;
  bool opened_under_current_key(const RemoverLease& lease) const;
  bool no_call_was_sent(const RemoverLease& lease) const;
  bool no_call_is_under_way(const Context& context) const;
  void call(const Context& context, const record::Record& record);
  void took_call(const Context& context, const etcd::Result& result);
  void close(const Context& context, record::Outcome outcome, const std::string& detail,
             const std::vector<etcd::Member>& members = {});
  void took_write(const Context& context, EtcdView& view, Step step, const etcd::TxnResult& txn);
  void ask(Step step, etcd::Call call, Duration deadline, Effects& out);
  void postpone(const Now& now, Duration time, Delay why);

  // last_look.cpp, in this order
  void begin_last_look(const Context& context, const record::Record& record);
  bool has_answered_by_vote(const Context& context, const record::Record& record,
                            MemberId voter) const;
  void ask_remaining(const Context& context, const record::Record& record);
  void ask_subject(const Context& context, const record::Record& record);
  void took_status(const Context& context, Step step, const etcd::Result& result);
  void read_back(const Context& context);
  void took_read_back(const Context& context, const etcd::RangeResult& range);
  void took_list(const Context& context, const etcd::MemberList& list);
  std::optional<Delay> hold_on_call(const Context& context, const record::Record& record,
                                    const etcd::MemberList& list) const;

  Step step_ = Step::kIdle;  // the one request to etcd that is under way
  record::Record writing_;   // while that is kOpening or kClosing
  Attempt attempt_;
  TimePoint not_before_{};  // of the next try
  std::optional<Delay> delay_;
  std::optional<Objection> flaw_;
  // The record's revision and the view's version for which flaw_ was found. Signatures are costly.
  std::optional<std::pair<Epoch, std::uint64_t>> flaw_for_;

  // The last look that is under way.
  std::vector<MemberId> remaining_;  // voters that stay, whose etcd is still to be asked
  MemberId asked_;                   // the one that is being asked
  std::size_t answered_ = 0;         // how many voters that stay have answered, this one included
  TimePoint looked_at_key_{};        // when the remover key was asked for
};

}  // namespace fluxpg::supervisor
