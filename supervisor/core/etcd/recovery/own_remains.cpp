#include "supervisor/core/etcd/recovery/own_remains.hpp"

#include <algorithm>

#include "supervisor/core/observation/best_copy.hpp"

namespace fluxpg::supervisor {

namespace {

constexpr Duration kLongerThanFailover = seconds(15);
constexpr Duration kReadCopyEvery = minutes(1);
constexpr Duration kTellLossEvery = seconds(3);
// A primary that is cut off writes WAL until its leader key expires, while its successor commits.
constexpr Duration kSuccessorMayOverlap = seconds(30);

bool founds_over_own_copy(const Observation& observed) {
  const auto* founder = observed.state.as<life::Bootstrapping>();
  return founder != nullptr && founder->plan.database &&
         founder->plan.database->node == observed.self();
}

// A new cluster begins with the backups if they go further. nullopt: that is not known yet.
std::optional<etcd::Txn> telling(const Now& now, const Observation& observed,
                                 const record::Loss& loss) {
  const std::string& app = observed.config.app;
  if (!has_doubtful_kept_copy(observed))
    return note_of(loss, app);
  if (observed.config.first_database.has_repository && !observed.past.repository)
    return std::nullopt;
  if (!observed.past.backups)
    return note_of(loss, app);
  const auto copy = best_copy(now, observed);
  if (!copy)
    return std::nullopt;
  if (!copy->holders.empty())
    return note_of(loss, app);
  const etcd::Compare is_first{etcd::Compare::What::kCreateRevision, record::patroni_sync_key(app),
                               0};
  return etcd::Txn{{is_first}, writes_for(*copy, app, "")};
}

}  // namespace

void OwnRemains::take(const Now& now, const CopySeen& seen) {
  read_at_ = now.boot + kReadCopyEvery;
  if (is_stranded_)
    copy_ = seen;
}

void OwnRemains::tick(const Now& now, const Observation& observed,
                      std::optional<TimePoint> in_touch_at, Effects& out) {
  const bool lacks_primary = observed.config.runs_patroni && observed.state.has_met_database &&
                             !observed.cluster_has_primary();
  is_stranded_ = without_primary_.holds_for(lacks_primary, now.boot, kLongerThanFailover) ||
                 (lacks_primary && observed.state.absence != Absence::kNone);
  if (!is_stranded_) {
    copy_.reset();
    read_at_ = {};
  } else if (observed.postgres.system_id.empty()) {
    copy_ = CopySeen{};
  } else if (now.boot >= read_at_) {
    read_at_ = now.boot + kReadCopyEvery;
    out.push(ReadCopy{});
  }
  // A disk that cannot be read must not hold up the other copies for ever.
  if (!copy_ &&
      without_primary_.length(now.boot) >= observed.config.rules.best_copy_wait + kReadCopyEvery)
    copy_ = CopySeen{};
  note_time(now, observed, in_touch_at, out);
  tell_loss(now, observed, out);
}

// The time is saved, because only the daemon that has seen the majority go knows when that was.
void OwnRemains::note_time(const Now& now, const Observation& observed,
                           std::optional<TimePoint> in_touch_at, Effects& out) const {
  NodeState next = observed.state;
  if (copy_ && copy_->timeline != 0 && next.complete_until_ms == 0) {
    WallPoint until = copy_->last_commit;
    if (in_touch_at)
      until = std::min(until, now.wall - (now.boot - *in_touch_at));
    next.complete_until_ms = std::max<std::int64_t>(unix_ms(until - kSuccessorMayOverlap), 0);
  }
  if (observed.cluster_has_primary() && !next.has_untold_loss)
    next.complete_until_ms = 0;
  if (!next.has_untold_loss && founds_over_own_copy(observed))
    next.has_untold_loss = !lost_holders(now, observed).empty();
  if (next.complete_until_ms != observed.state.complete_until_ms ||
      next.has_untold_loss != observed.state.has_untold_loss)
    out.become(std::move(next));
}

void OwnRemains::tell_loss(const Now& now, const Observation& observed, Effects& out) {
  const EtcdView& view = observed.view;
  if (!observed.state.has_untold_loss || now.boot < tell_at_ || !view.list_is_current(now) ||
      !view.founded())
    return;
  const record::Loss loss{observed.state.complete_until_ms, unix_ms(now.wall),
                          observed.config.name};
  const std::string& app = observed.config.app;
  if (view.losses().contains(record::loss_key(app, loss)) || restores_instead_of_copy(view)) {
    NodeState next = observed.state;
    next.has_untold_loss = false;
    return out.become(std::move(next));
  }
  tell_at_ = now.boot + kTellLossEvery;
  if (const auto txn = telling(now, observed, loss))
    out.ask(ViewChange{}, view.voter(), *txn, kTellLossEvery);
}

std::optional<gossip::Remains> OwnRemains::remains(const Observation& observed) const {
  if (!copy_)
    return std::nullopt;
  return gossip::Remains{.timeline = copy_->timeline,
                         .lsn = copy_->lsn,
                         .complete_until_ms = observed.state.complete_until_ms};
}

}  // namespace fluxpg::supervisor
