#include "supervisor/core/postgres/disk/nightly_dumps.hpp"

namespace fluxpg::supervisor {

namespace {

// A full disk is measured ten times a second.
constexpr Duration kLookAtDumpsEvery = milliseconds(1500);

// Only the repository's writer reports figures. `at_risk` is missing while the repository cannot be
// read, or does not lead up to this database.
health::BackupsSeen backups_in(Figures figures) {
  const bool are_sound = figures.contains("at_risk") && figures["problems"] == 0;
  return {static_cast<health::DumpTime>(figures["intact"]),
          seconds(static_cast<std::int64_t>(figures["interval"])), are_sound};
}

}  // namespace

void NightlyDumps::take(const Now& now, const DiskSeen& seen, const Situation& situation,
                        Effects& out) {
  if (now.boot < looks_at_)
    return;
  looks_at_ = now.boot + kLookAtDumpsEvery;
  // The keeper learns of a task's end together with files that were listed after it.
  if (ended_ && ended_->at < seen.began) {
    keeper_.ended(now, ended_->error);
    ended_.reset();
  }
  gather(seen, situation);
  plan_ = keeper_.look(now, facts_);
  if (seen.lost)
    plan_.report.loss = sentence_of_loss(*seen.lost);

  if (!plan_.expired.empty())
    out.push(DeleteDumps{DeleteDumps::Why::kExpired, plan_.expired});
  out.push(LimitDumps{plan_.is_on, plan_.is_on ? plan_.spare : 0, plan_.room, plan_.expendable,
                      plan_.replaceable});
  if (plan_.task)
    out.push(*plan_.task);
}

void NightlyDumps::gather(const DiskSeen& seen, const Situation& situation) {
  using Server = health::DumpFacts::Server;
  const health::Report* own = view_->report_of(view_->self());
  facts_.server = Server::kDown;
  if (situation.server == ServerState::kPrimary)
    facts_.server = Server::kPrimary;
  if (situation.server == ServerState::kStandby)
    facts_.server = own != nullptr && own->streams ? Server::kStandby : Server::kLoneStandby;
  facts_.backups = backups_in(situation.backups);
  facts_.is_upgraded = situation.is_upgraded;
  facts_.space = seen.postgres;
  facts_.wal = seen.wal;
  facts_.files = seen.dumps;
  facts_.others.clear();
  for (const auto& [node, report] : view_->parts<health::DumpReport>()) {
    if (node != view_->self())
      facts_.others[node] = *report;
  }
}

std::optional<health::DumpReport> NightlyDumps::report() const {
  if (!plan_.is_on && plan_.report.loss.empty())
    return std::nullopt;
  return plan_.report;
}

void NightlyDumps::describe(const Now& now, NodeStatus& status) const {
  DumpsView dumps{plan_.newest, health::dump_time(now.wall) - plan_.newest, 0};
  for (const auto& [node, report] : view_->parts<health::DumpReport>()) {
    const std::string name = view_->name_of(node);
    const bool is_good_here =
        node == view_->self() && facts_.files.grade(plan_.newest) == health::DumpGrade::kGood;
    if (is_good_here || report->dumps.contains(plan_.newest))
      ++dumps.copies;
    if (!report->loss.empty())
      status.warn("way-back-lost", name, name + " " + report->loss);
    if (report->makes)
      status.doing.push_back({name + " makes the nightly dump", ""});
    if (!report->trouble.empty())
      status.warn("dumps-fail", name, name + " " + report->trouble);
  }
  if (plan_.is_on)
    status.dumps = dumps;
}

}  // namespace fluxpg::supervisor
