#include "supervisor/core/postgres/failover/primary_watch.hpp"

#include <algorithm>
#include <utility>

namespace fluxpg::supervisor {

namespace {
// The primary counts as dead if gossip, etcd and Patroni have been silent for this time. Each level
// of patience adds it again.
constexpr Duration kSilence = seconds(1);
constexpr Duration kReportLasts = seconds(5);

// After a lost disk, gossip knows two nodes with this name: the dead one, and the new one at the
// same address.
const gossip::MemberView* find(const Observation& observed, const std::string& name, bool alive) {
  for (const auto& [id, member] : observed.gossip.members()) {
    if (standing_of(member.info) == Standing::kTwin)
      continue;
    if (member.info.name == name && (member.state == gossip::State::kAlive) == alive &&
        member.state != gossip::State::kLeft)
      return &member;
  }
  return nullptr;
}
}  // namespace

void PrimaryWatch::tick(const Now& now, const Observation& observed, const std::string& primary,
                        Effects& out) {
  patience_.tick(now.boot, observed.gossip);
  const gossip::MemberView* silent = find(observed, primary, false);
  if (silent == nullptr || find(observed, primary, true) != nullptr || !observed.unwell.empty())
    return suspicion_.reset();
  if (!suspicion_)
    suspicion_ = Suspicion{now.boot, kSilence * (1 + patience_.level())};
  if (suspicion_->asked_at != kNever && now.boot - suspicion_->asked_at < suspicion_->ask_again())
    return;
  suspicion_->asked_at = now.boot;
  out.ask(PrimaryStatus{}, Observation::etcd_of(silent->info), etcd::GetStatus{},
          suspicion_->needs);
  suspicion_->patroni_asked = out.number();
  out.push(AskPostgres{suspicion_->patroni_asked,
                       false,
                       {silent->info.address, silent->info.ports.patroni},
                       suspicion_->needs});
}

void PrimaryWatch::handle(const Now& now, const etcd::Result& status) {
  if (!suspicion_)
    return;
  if (status)
    suspicion_->answered_at = now.boot;
  suspicion_->etcd_is_silent = !status;
}

void PrimaryWatch::handle(const Now& now, const PostgresReplied& reply) {
  if (!suspicion_ || reply.id != suspicion_->patroni_asked)
    return;
  if (reply.place)
    suspicion_->answered_at = now.boot;
  suspicion_->patroni_is_silent = !reply.place;
}

bool PrimaryWatch::handle(const Now& now, const PrimarySick& sick) {
  const bool news = sick.node != reported_.node;
  if (news)
    reported_since_ = now.boot;
  reported_ = sick;
  reported_at_ = now.boot;
  return news;
}

// Gossip hears only the daemon, and PostgreSQL runs on without that. So two other programs of the
// node must be silent, too.
bool PrimaryWatch::is_dead(const Now& now) const {
  if (!suspicion_)
    return false;
  return now.boot - suspicion_->since >= suspicion_->needs && suspicion_->etcd_is_silent &&
         suspicion_->patroni_is_silent;
}

bool PrimaryWatch::answers(const Now& now, const Observation& observed,
                           const std::string& primary) const {
  if (find(observed, primary, true) != nullptr)
    return true;
  return suspicion_ && suspicion_->answered_at != kNever &&
         now.boot - suspicion_->answered_at < suspicion_->ask_again() * 2;
}

std::optional<Sickness> PrimaryWatch::sickness(const Now& now, const Observation& observed,
                                               const std::string& primary) const {
  if (!reported_.node || now.boot - reported_at_ >= kReportLasts)
    return std::nullopt;
  if (now.boot - reported_since_ < observed.config.sick_after * patience_.level() / 2)
    return std::nullopt;
  const gossip::NodeInfo* node = observed.info(reported_.node);
  if (node == nullptr || node->name != primary)
    return std::nullopt;
  return Sickness{Sickness::Kind::kCannotCommit, reported_.why};
}

bool PrimaryWatch::gossip_has_news(const Observation& observed, const std::string& primary) {
  const std::size_t before = std::exchange(oddities_, 0);
  for (const auto& [id, member] : observed.gossip.members()) {
    if (member.state != gossip::State::kAlive)
      ++oddities_;
    if (member.info.postgres_role == "primary" && member.info.name != primary)
      ++oddities_;
  }
  return oddities_ > before;
}

bool PrimaryWatch::is_heard(const Observation& observed, const std::string& name) {
  return find(observed, name, true) != nullptr;
}

bool PrimaryWatch::is_unreachable(const Observation& observed, const std::string& name) {
  return std::ranges::any_of(observed.gossip.members(), [&name](const auto& other) {
    const gossip::MemberView& node = other.second;
    return standing_of(node.info) == Standing::kUnreachable && node.info.name == name &&
           !gossip::is_gone(node.state);
  });
}

}  // namespace fluxpg::supervisor
