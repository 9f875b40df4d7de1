#include "supervisor/daemon/probes/network/port_schedule.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kOpenPortAgain = seconds(50);
// Each check of etcd is a TLS handshake. With one in half a minute, they would be a sixth of an
// idle daemon's work.
constexpr Duration kOpenEtcdAgain = minutes(5);
constexpr Duration kDoubtedEtcdAgain = seconds(30);
constexpr Duration kUntilFirstPing = milliseconds(1500);
// A node whose gossip port is closed refutes each suspicion much sooner.
constexpr Duration kLifelessAfter = seconds(10);
// One more than a node can cause between its death and the first suspicion.
constexpr int kFailuresOfClosedPort = 3;
constexpr int kFailuresOfStartingEtcd = 10;  // half a minute
constexpr std::size_t kAllTryPortsUpTo = 7;  // nodes; in larger clusters, only voters try

bool tries_ports(const supervisor::ClusterView& view) {
  if (view.all_nodes().size() <= kAllTryPortsUpTo || view.is_founding())
    return true;
  const supervisor::NodeView* own = view.node(view.self());
  return own != nullptr && own->role == supervisor::EtcdRole::kVoter;
}

bool lacks_stream_from(const supervisor::NodeView& member, const supervisor::ClusterView& view) {
  const supervisor::health::Report* own = view.report_of(view.self());
  return member.patroni_role == supervisor::PostgresRole::kPrimary && own != nullptr &&
         !own->streams;
}

}  // namespace

std::vector<PortSchedule::Target> PortSchedule::look(TimePoint now,
                                                     const supervisor::ClusterView& view) {
  if (!tries_ports(view)) {
    remotes_.clear();
    return {};
  }
  for (const supervisor::NodeView& member : view.all_nodes()) {
    if (member.id != view.self())
      note(now, view, member);
  }
  std::erase_if(remotes_,
                [now](const auto& entry) { return now - entry.second.lived > kLifelessAfter; });

  std::vector<Target> due;
  for (auto& [node, remote] : remotes_) {
    for (auto& [port, attempts] : remote.ports) {
      if (!is_due(now, remote, port))
        continue;
      attempts.began = now;
      due.push_back({node, remote.name, remote.address, port});
    }
  }
  return due;
}

void PortSchedule::note(TimePoint now, const supervisor::ClusterView& view,
                        const supervisor::NodeView& member) {
  if (member.endpoint.address.empty())
    return;
  // A node that refutes a suspicion raises its incarnation, and may be suspected again before the
  // next look.
  const auto known = remotes_.find(member.id);
  const bool has_refuted =
      known == remotes_.end() || known->second.incarnation != member.incarnation;
  const bool lives = member.state == gossip::State::kAlive ||
                     (member.state == gossip::State::kSuspect && has_refuted);
  if (!lives)
    return;

  Remote& remote = remotes_[member.id];
  if (remote.address != member.endpoint.address) {
    remote = {};
    remote.address = member.endpoint.address;
    remote.first_seen = now;
  }
  remote.name = member.name;
  remote.incarnation = member.incarnation;
  remote.lived = now;
  remote.runs_database = member.patroni_role != supervisor::PostgresRole::kUnknown;
  const gossip::LinkState link = member.link.state;
  const bool link_fails = link != gossip::LinkState::kOk && link != gossip::LinkState::kUnknown;
  remote.has_symptom = link_fails || lacks_stream_from(member, view);

  const auto want = [&remote](Port port, bool wanted) {
    if (wanted) {
      remote.ports.try_emplace(port);
    } else {
      remote.ports.erase(port);
    }
  };
  // An answered ping proves the gossip port. The other node would count our connection as a failed
  // handshake.
  const bool ping_is_late =
      link == gossip::LinkState::kUnknown && now - remote.first_seen >= kUntilFirstPing;
  want(Port::kGossip, link_fails || ping_is_late);
  want(Port::kPostgres, has_databases_);
  want(Port::kPatroni, has_databases_);
  const bool has_etcd = member.role != supervisor::EtcdRole::kNone;
  want(Port::kEtcdClient, has_etcd);
  // With a closed peer port, a founding never gets so far that there are voters.
  want(Port::kEtcdPeer, has_etcd || view.is_founding());
}

bool PortSchedule::is_due(TimePoint now, const Remote& remote, Port port) {
  const Attempts& attempts = remote.ports.at(port);
  if (!attempts.began)
    return true;
  // Each attempt needs a new sign of life, so a dead node collects no failures.
  if (remote.lived <= *attempts.began)
    return false;
  const Duration waited = now - *attempts.began;
  if (attempts.last != Outcome::kOpen)
    return waited > kDeadline;
  if (is_etcd(port))
    return waited >= (remote.has_symptom ? kDoubtedEtcdAgain : kOpenEtcdAgain);
  return waited > (remote.has_symptom ? kDeadline : kOpenPortAgain);
}

void PortSchedule::take(const Target& target, Outcome outcome) {
  const auto found = remotes_.find(target.node);
  if (found == remotes_.end())
    return;
  Remote& remote = found->second;
  if (remote.address != target.address || !remote.ports.contains(target.port))
    return;
  // HAProxy serves both ports, and need not listen before PostgreSQL runs.
  const bool behind_proxy = target.port == Port::kPostgres || target.port == Port::kPatroni;
  const bool excused = outcome == Outcome::kRefused && behind_proxy && !remote.runs_database;
  Attempts& attempts = remote.ports.at(target.port);
  attempts.last = outcome;
  attempts.failures = outcome == Outcome::kOpen || excused ? 0 : attempts.failures + 1;
}

std::vector<PortSchedule::Target> PortSchedule::closed() const {
  std::vector<Target> found;
  for (const auto& [node, remote] : remotes_) {
    for (const auto& [port, attempts] : remote.ports) {
      // An etcd that starts refuses connections. After that, it answers no client until it has a
      // leader.
      const bool may_start = port == Port::kEtcdClient ||
                             (port == Port::kEtcdPeer && attempts.last == Outcome::kRefused);
      if (attempts.failures < (may_start ? kFailuresOfStartingEtcd : kFailuresOfClosedPort))
        continue;
      found.push_back({node, remote.name, remote.address, port, attempts.last});
    }
  }
  return found;
}

}  // namespace fluxpg::daemon
