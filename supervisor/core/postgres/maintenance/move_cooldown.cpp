#include "supervisor/core/postgres/maintenance/move_cooldown.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kCooldownIsReadEvery = seconds(10);
constexpr Duration kCooldownAnswer = seconds(3);
}  // namespace

void MoveCooldown::add_to(etcd::Txn& txn, const Observation& observed, Work work) {
  const std::string key = record::moved_key(observed.config.app);
  if (work == Work::kPlacement)
    txn.compares.push_back(etcd::unchanged(key, 0));
  txn.writes.emplace_back(etcd::Put{key, to_text(work), {}});
}

void MoveCooldown::tick(const Now& now, const Observation& observed, Effects& out) {
  if (now.boot < next_request_ || !observed.view.has_list())
    return;
  next_request_ = now.boot + kCooldownIsReadEvery;
  const std::string key = record::moved_key(observed.config.app);
  const bool cools_down = revision_.value_or(0) != 0;
  const bool has_ended =
      cools_down &&
      (revision_ == in_vain_ || now.boot - seen_since_ >= observed.config.placement.move_rest);
  if (!has_ended && !(must_begin_ && revision_))
    return out.ask(CooldownStep::kRead, observed.view.voter(), etcd::Range{key}, kCooldownAnswer);
  const etcd::Write write =
      must_begin_ ? etcd::Write(etcd::Put{key, to_text(Work::kSwitchover), {}}) : etcd::Delete{key};
  out.ask(must_begin_ ? CooldownStep::kBegin : CooldownStep::kEnd, observed.view.voter(),
          etcd::Txn{{etcd::unchanged(key, *revision_)}, {write}}, kCooldownAnswer);
}

void MoveCooldown::take(CooldownStep step, const EtcdReply& reply) {
  if (const auto* range = etcd::answer_as<etcd::RangeResult>(reply.result)) {
    const std::int64_t revision = range->kvs.empty() ? 0 : range->kvs.front().mod_revision;
    const auto before = std::exchange(revision_, revision);
    if (before != revision)
      seen_since_ = reply.now.boot;
  } else if (const auto* txn = etcd::answer_as<etcd::TxnResult>(reply.result)) {
    if (step == CooldownStep::kBegin && txn->succeeded)
      must_begin_ = false;
    revision_.reset();
    next_request_ = reply.now.boot;
  }
}

}  // namespace fluxpg::supervisor
