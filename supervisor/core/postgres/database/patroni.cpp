#include "supervisor/core/postgres/database/patroni.hpp"

#include <algorithm>
#include <tuple>

#include "supervisor/core/observation/best_copy.hpp"
#include "supervisor/core/observation/database_choice.hpp"
#include "supervisor/core/record/patroni_cluster.hpp"
#include "supervisor/core/record/patroni_config.hpp"

namespace fluxpg::supervisor {

namespace {

// The first founder creates the database within this time; then any node may.
constexpr Duration kDatabaseWait = seconds(20);
constexpr Duration kEtcdStarts = seconds(10);
constexpr Duration kStartAgain = seconds(5);

// True if this node is outside etcd's member list. Its PostgreSQL uses the voters' etcd, and it
// never creates the database.
bool is_guest(const Observation& observed) {
  const bool joins = observed.state.is<life::Unattached>() || observed.state.is<life::Promised>();
  return joins && !observed.host.etcd_data && observed.view.founded();
}

std::string standing_tag(const Observation& observed) {
  const Standing standing = observed.standing(observed.self());
  if (standing != Standing::kEligible)
    return to_text(standing);
  const etcd::Member* seat = observed.view.find(observed.state.member());
  return seat != nullptr && !seat->learner ? "" : record::kNoVoteTag;
}

auto wal_place(const gossip::NodeInfo& info) {
  return std::tuple(info.timeline, info.lsn);
}

// True if PostgreSQL on this node may start first in a cluster that was created to keep the copy
// `first`.
// If the node with the newest copy was evicted, the live node with the next newest one leads.
bool leads_database(const Observation& observed, const verdict::DatabaseCopy& first) {
  if (first.node == observed.self())
    return true;
  const auto seat_of_first = [&](const etcd::Member& member) {
    const NodeId node = observed.node_of(member.id);
    return !node || node == first.node;
  };
  if (std::ranges::any_of(observed.view.list().members, seat_of_first))
    return false;
  const gossip::NodeInfo& own = observed.gossip.self();
  if (own.system_id != first.system_id || own.timeline == 0)
    return false;
  return std::ranges::none_of(observed.gossip.members(), [&](const auto& entry) {
    const gossip::NodeInfo& info = entry.second.info;
    if (!observed.alive(entry.first) || info.system_id != first.system_id)
      return false;
    return wal_place(info) > wal_place(own) ||
           (wal_place(info) == wal_place(own) && info.id < own.id);
  });
}

}  // namespace

// When this node's ports close, its etcd answers no read for about 50 s. A primary must know its
// standing sooner, so that it does not stand in the next election.
void Patroni::update_standing(const Observation& observed, Effects& out) {
  const bool runs = is_configured() && observed.host.patroni.state == Process::State::kRunning;
  const bool is_unreachable = observed.standing(observed.self()) == Standing::kUnreachable;
  if (!runs || !is_unreachable || wanted_.standing == standing_tag(observed))
    return;
  wanted_.standing = standing_tag(observed);
  out.push(wanted_);
}

// A restore outlasts a repository that is away, but not a sign that the old cluster still runs.
void Patroni::stop_restore(const Now& now, const Observation& observed, const DatabaseWait& wait,
                           Effects& out) {
  const bool writer_lives = std::holds_alternative<database_wait::WriterLives>(wait);
  if (!writer_lives || !observed.host.patroni.is_up() || now.boot < retry_at_)
    return;
  retry_at_ = now.boot + kStartAgain;
  out.push(StopPatroni{"the cluster whose backups it restores has given a sign of life"});
}

// Patroni deletes a new database whose first start fails, and begins again by itself. So a
// restarted daemon, which does not know the earlier choice, must not let it make an empty one.
// Nor may any Patroni once there is a database, because StalledElection may let it begin anew.
bool Patroni::restored_so_far(const Observation& observed) const {
  const FirstDatabaseSettings& settings = observed.config.first_database;
  if (is_configured() && observed.view.database().empty())
    return wanted_.restores;
  return settings.restores || settings.has_repository;
}

void Patroni::tick(const Now& now, const Observation& observed, const Situation& situation,
                   Effects& out) {
  const EtcdView& view = observed.view;
  const bool down = observed.host.patroni.is_down();
  if (!observed.config.runs_patroni || !observed.host_known || observed.stopping ||
      observed.state.left())
    return;
  const bool guest = is_guest(observed);
  if (!observed.host.unreadable.empty() || !(observed.state.cluster() || guest))
    return;
  if (!view.list_is_current(now))
    return update_standing(observed, out);
  // Patroni prefers this node's own etcd. If that one still starts, Patroni would choose another
  // and stay there.
  const bool leaderless =
      observed.leaderless_since != kNever && now.boot - observed.leaderless_since < kEtcdStarts;
  if (down && observed.host.etcd_data && leaderless)
    return;
  if (member_since_ == kNever && !guest)
    member_since_ = now.boot;
  // Patroni writes its configuration to etcd when it first holds the leader key.
  const bool kept = kept_copy(view) != nullptr;
  const bool first =
      view.patroni_initialized() || (leads_or_makes_database(observed) && (kept || !guest));
  if (!first && (kept || guest || now.boot - member_since_ < kDatabaseWait))
    return;
  RunPatroni wanted{patroni_hosts(observed),
                    kept && view.database().empty() ? kept_copy(view)->system_id : view.database(),
                    situation.by_name};
  if (wanted.etcd_hosts.empty())
    return;
  const bool would_create = wanted.system_id_expected.empty() && !observed.host.postgres_data;
  const DatabaseChoice choice = choose_database(now, observed);
  if (const auto* wait = std::get_if<DatabaseWait>(&choice); wait != nullptr && would_create)
    return stop_restore(now, observed, *wait, out);
  wanted.restores =
      would_create ? std::holds_alternative<RestoreDatabase>(choice) : restored_so_far(observed);
  wanted.standing = standing_tag(observed);
  wanted.departed = situation.departed;
  if (view.patroni_initialized()) {
    wanted.parameters = wanted_.parameters;  // no longer used, and no reason to reload Patroni
    wanted.strict_commit = wanted_.strict_commit;
  } else {
    // A new database must start with its settings, because the first set-up may need a library or
    // wal_level.
    if (!observed.settings && !observed.config.postgres_settings.empty())
      return;
    if (observed.settings && observed.settings->error.empty())
      wanted.parameters = observed.config.postgres_settings;
    wanted.strict_commit = record::is_strict(observed.config.strict_commit, observed.instances);
  }
  wanted.keeps_data = observed.state.keeps_postgres();
  wanted.alone_under = situation.alone_under;
  wanted.leaves = observed.state.consents();
  const bool runs = observed.host.patroni.state == Process::State::kRunning;
  const bool repeats = down ? now.boot >= retry_at_ : runs && may_be_unread_;
  if (wanted == wanted_ && !repeats)
    return;
  may_be_unread_ = !runs && (may_be_unread_ || (is_configured() && wanted != wanted_));
  wanted_ = wanted;
  retry_at_ = now.boot + kStartAgain;
  out.push(std::move(wanted));
}

bool leads_or_makes_database(const Observation& observed) {
  if (!observed.view.founded())
    return false;
  if (const auto* kept = kept_copy(observed.view))
    return leads_database(observed, *kept);
  const auto by_address = [&observed](const verdict::Founder& a, const verdict::Founder& b) {
    return observed.address_of(a.node) < observed.address_of(b.node);
  };
  const auto& founders = observed.view.founded()->founders;
  const auto first = std::ranges::min_element(founders, by_address);
  return first != founders.end() && first->node == observed.self();
}

std::vector<Endpoint> patroni_hosts(const Observation& observed) {
  std::vector<Endpoint> hosts;
  if (!observed.view.has_list())
    return hosts;
  const MemberId own = observed.own_member();
  for (const etcd::Member& member : observed.view.list().members) {
    if (member.learner || member.client_urls.empty())
      continue;
    const auto endpoint = endpoint_of_url(member.client_urls.front());
    if (!endpoint)
      continue;
    hosts.insert(member.id == own ? hosts.begin() : hosts.end(), *endpoint);
  }
  return hosts;
}

}  // namespace fluxpg::supervisor
