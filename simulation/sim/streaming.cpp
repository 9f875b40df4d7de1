// PostgreSQL's part of the simulated replication: a record is sent, received, flushed and
// confirmed.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
constexpr Duration kConnectAgain = milliseconds(500);
constexpr Duration kSenderTimeout = seconds(10);
constexpr Duration kSendAgain = milliseconds(300);
}  // namespace

void Replication::set_role(std::size_t host, Role role) {
  const bool has_changed = role != nodes_[host].role;
  nodes_[host].role = role;
  if (has_changed)
    tell_of_server(host);
  if (role == Role::kPrimary) {
    nodes_[host].lacks_wal = false;
    nodes_[host].standstill = Standstill::kNone;
  }
  sim_.host(host).postgres_role = role == Role::kPrimary   ? supervisor::PostgresRole::kPrimary
                                  : role == Role::kStandby ? supervisor::PostgresRole::kReplica
                                                           : supervisor::PostgresRole::kUnknown;
}

void Replication::kill_postgres(std::size_t host) {
  if (nodes_[host].role == Role::kDown)
    return;
  const bool primary = nodes_[host].role == Role::kPrimary;
  end_postgres(host);
  nodes_[host].crashed_as_primary = primary;
}

void Replication::end_postgres(std::size_t host) {
  Node& node = nodes_[host];
  set_role(host, Role::kDown);
  node.wal.truncate(node.flushed);
  set_upstream(host, std::nullopt);
  node.has_received = node.crashed_as_primary = node.promotes = node.shuts_down = false;
  node.sick_until = node.doubted_until = {};
  ++node.run;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].upstream == host && nodes_[i].receives)
      end_wal_receiver(i);
  }
}

// A receiver that ends flushes what it has. PostgreSQL starts the next one by itself.
void Replication::end_wal_receiver(std::size_t host) {
  Node& node = nodes_[host];
  node.receives = false;
  node.flushed = node.wal.end();
  ++node.session;
  if (!node.upstream)
    return;
  nodes_[*node.upstream].senders.erase(host);
  sim_.at(kConnectAgain, [this, host, session = node.session] { connect(host, session); });
}

void Replication::set_upstream(std::size_t host, std::optional<std::size_t> primary) {
  if (nodes_[host].upstream == primary)
    return;
  end_wal_receiver(host);
  nodes_[host].upstream = primary;
  connect(host, ++nodes_[host].session);
}

// Starts the WAL receiver, and tries again until that works. PostgreSQL first replays all WAL on
// its disk.
void Replication::connect(std::size_t host, std::uint64_t session) {
  Node& node = nodes_[host];
  if (node.session != session || !node.upstream)
    return;
  const bool is_stuck = node.lacks_wal || node.standstill != Standstill::kNone;
  if (is_stuck || node.replayed < node.flushed || !reaches_primary(host, *node.upstream) ||
      !nodes_[*node.upstream].wal.contains(node.wal)) {
    return sim_.at(kConnectAgain, [this, host, session] { connect(host, session); });
  }
  node.receives = node.has_received = true;
  stream(*node.upstream);
}

void Replication::stream(std::size_t primary) {
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!nodes_[i].receives || nodes_[i].upstream != primary)
      continue;
    const Sent sent{primary, i, nodes_[i].session, nodes_[primary].wal.end(), sim_.now()};
    sim_.at(seen_.network().delay(primary, i, sim_.random()), [this, sent] { receive(sent); });
  }
}

// TCP sends lost data again, so it arrives as soon as the link works. PostgreSQL gives up after 10
// s.
bool Replication::arrives(const Sent& sent, void (Replication::*again)(const Sent&)) {
  if (nodes_[sent.standby].session != sent.session)
    return false;
  if (connects(sent.standby, sent.primary, Service::kPostgres))
    return true;
  if (sim_.now() - sent.at > kSenderTimeout) {
    end_wal_receiver(sent.standby);
  } else {
    sim_.at(kSendAgain, [this, sent, again] { (this->*again)(sent); });
  }
  return false;
}

void Replication::receive(const Sent& sent) {
  if (!arrives(sent, &Replication::receive))
    return;
  Wal& wal = nodes_[sent.standby].wal;
  if (wal.end() < sent.end)
    wal.copy(nodes_[sent.primary].wal, sent.end);
  const Duration wait = seen_.host(sent.standby).disk_delay +
                        seen_.network().delay(sent.standby, sent.primary, sim_.random());
  sim_.at(wait, [this, sent] { confirm(sent); });
}

// Flushes, and tells the primary.
void Replication::confirm(const Sent& sent) {
  Node& standby = nodes_[sent.standby];
  if (standby.session == sent.session)
    standby.flushed = std::max(standby.flushed, sent.end);
  if (!arrives(sent, &Replication::confirm))
    return;
  Node& primary = nodes_[sent.primary];
  Sender& sender = primary.senders.try_emplace(sent.standby, Sender{0, sim_.now()}).first->second;
  sender.flushed = standby.flushed;
  standby.confirmed_at = sim_.now();
  is_back(sent.standby);
  acknowledge(sent.primary);
}

void Replication::acknowledge(std::size_t primary) {
  Node& node = nodes_[primary];
  const auto has_next = [&node](const auto& sender) {
    return sender.second.flushed > node.answered &&
           (node.names.empty() || node.names.count(sender.first) > 0);
  };
  const std::size_t before = node.answered;
  while (node.answered < node.wal.end() &&
         static_cast<std::size_t>(std::ranges::count_if(node.senders, has_next)) >= node.needed) {
    ++node.answered;
  }
  if (node.answered == before)
    return;
  check_version_of_commit(primary);
  check_.acknowledged(primary, node.wal, node.answered);
}

}  // namespace fluxpg::simulation
