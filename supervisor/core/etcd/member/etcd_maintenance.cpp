#include "supervisor/core/etcd/member/etcd_maintenance.hpp"

#include <algorithm>

namespace fluxpg::supervisor {

namespace {

constexpr Duration kCleanEvery = seconds(10);
constexpr Duration kDefragmentTakes = minutes(2);
constexpr Duration kNotAgainBefore = minutes(1);

std::int64_t sweep_at(const Observation& observed) {
  return observed.config.etcd_quota / 10 * 8;
}
bool is_full(const Observation& observed, std::int64_t size) {
  return size >= sweep_at(observed);
}

std::string in_megabytes(std::int64_t bytes) {
  return std::to_string(bytes >> 20) + " MB";
}

bool alarmed(const Observation& observed) {
  return std::ranges::any_of(observed.view.own()->errors, [](const std::string& error) {
    return error.find("NOSPACE") != std::string::npos;
  });
}

}  // namespace

bool EtcdMaintenance::is_sweeper(const Observation& observed, bool holds_remover_key) {
  if (holds_remover_key)
    return true;
  if (!observed.view.own() || !observed.view.own_is_voter() || !observed.view.has_list() ||
      !alarmed(observed) || observed.view.remover())
    return false;
  for (const MemberId voter : observed.view.electorate().voters) {
    if (observed.alive(observed.node_of(voter)))
      return voter == observed.own_member();
  }
  return false;
}

std::string EtcdMaintenance::doing(const Observation& observed) {
  if (!observed.view.own() || !is_full(observed, observed.view.own()->db_size))
    return "";
  return in_megabytes(observed.view.own()->db_size) + " of " +
         in_megabytes(observed.config.etcd_quota);
}

std::string EtcdMaintenance::problem(const Observation& observed) {
  if (!observed.view.own())
    return "";
  const std::string remedy =
      "raise etcd.quota_mb on every node, or delete keys that are not fluxpg's or Patroni's";
  if (alarmed(observed)) {
    return "etcd is full (NOSPACE): nothing can be written until it has been compacted and "
           "defragmented, which is under way; if this "
           "lasts, " +
           remedy;
  }
  if (!is_full(observed, observed.view.own()->db_size_in_use))
    return "";
  return "etcd holds " + in_megabytes(observed.view.own()->db_size_in_use) +
         " of live data, its quota is " + in_megabytes(observed.config.etcd_quota) + ": " + remedy;
}

void EtcdMaintenance::tick(const Now& now, const Observation& observed, bool acts, Effects& out) {
  if (now.boot < next_ || busy_)
    return;
  next_ = now.boot + kCleanEvery;
  if (!acts || !observed.view.own_answers(now) || !observed.view.has_list())
    return;
  // Learners do not support these calls.
  const std::vector<MemberId> voters = observed.view.electorate().voters;
  if (voters.empty())
    return;
  member_ = voters[turn_++ % voters.size()];
  ask(now, observed, Step::kStatus, etcd::GetStatus{}, seconds(2), out);
}

void EtcdMaintenance::ask(const Now& now, const Observation& observed, Step step, etcd::Call call,
                          Duration deadline, Effects& out) {
  EtcdTarget target;
  if (member_ != observed.own_member()) {
    const gossip::NodeInfo* info = observed.info(observed.node_of(member_));
    if (info == nullptr)
      return;
    target = Observation::etcd_of(*info);
  }
  busy_ = true;
  next_ = now.boot + kCleanEvery;
  out.ask(step, target, std::move(call), deadline);
}

void EtcdMaintenance::handle(const Now& now, const Observation& observed, MaintenanceStep step,
                             const etcd::Result& result, Effects& out) {
  busy_ = false;
  switch (step) {
    case Step::kStatus:
      if (const auto* status = result ? std::get_if<etcd::Status>(&*result) : nullptr)
        took_status(now, observed, *status, out);
      return;
    case Step::kCompact:  // an error means that it was compacted before
      swept_[member_] = now.boot;
      return ask(now, observed, Step::kDefragment, etcd::Defragment{}, kDefragmentTakes, out);
    case Step::kDefragment:
      out.info("etcd's database of " + observed.name_of(member_) +
               (result ? " was compacted and defragmented"
                       : " could not be defragmented: " + result.error().message));
      if (result)
        ask(now, observed, Step::kStatus, etcd::GetStatus{}, seconds(2), out);
      return;
    case Step::kAlarms:
      if (const auto* alarms = result ? std::get_if<etcd::Alarms>(&*result) : nullptr)
        took_alarms(now, observed, *alarms, out);
      return;
    case Step::kDisarm:
      if (result)
        out.warn("etcd has space again: the NOSPACE alarm is disarmed");
      next_ = now.boot;
      return;
  }
}

void EtcdMaintenance::took_status(const Now& now, const Observation& observed,
                                  const etcd::Status& status, Effects& out) {
  const std::int64_t before = std::exchange(revision_, status.header.revision);
  if (status.header.member != member_)
    return;
  sizes_[member_] = status.db_size;
  const auto swept = swept_.find(member_);
  if (is_full(observed, status.db_size) &&
      (swept == swept_.end() || now.boot - swept->second >= kNotAgainBefore)) {
    // A full database may be full of what was written since the last round. So all of it is
    // compacted; watchers must read again.
    const bool up_to_now = before == 0 || alarmed(observed);
    return ask(now, observed, Step::kCompact,
               etcd::Compact{up_to_now ? status.header.revision : before}, seconds(30), out);
  }
  if (alarmed(observed))
    ask(now, observed, Step::kAlarms, etcd::ListAlarms{}, seconds(2), out);
}

// Disarms the alarm of a member that has space again. etcd never does this itself.
void EtcdMaintenance::took_alarms(const Now& now, const Observation& observed,
                                  const etcd::Alarms& alarms, Effects& out) {
  for (const etcd::Alarm& alarm : alarms.raised) {
    const auto size = sizes_.find(alarm.member);
    if (alarm.name != "NOSPACE" || (size != sizes_.end() && is_full(observed, size->second)))
      continue;
    if (size == sizes_.end() && observed.view.find(alarm.member) != nullptr)
      continue;  // its size is not known yet
    return ask(now, observed, Step::kDisarm, etcd::DisarmAlarm{alarm.member}, seconds(3), out);
  }
}

}  // namespace fluxpg::supervisor
