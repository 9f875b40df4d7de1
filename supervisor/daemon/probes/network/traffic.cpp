#include "supervisor/daemon/probes/network/traffic.hpp"

#include <fluxpg/contract.h>

#include <sstream>

#include "supervisor/daemon/clients/haproxy_socket.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kCountEvery = seconds(3);
constexpr Duration kRestAfterObstacle = seconds(3);
// The search for unlogged tables lists all files, and they may stay for ever.
constexpr int kRestFactorAfterObstacle = 50;
constexpr std::uint64_t kOwnOrigin = 0;

// Empty unless exactly one node has this address.
std::string node_at(const std::string& address,
                    const std::map<std::string, std::string>& addresses) {
  const auto is_there = [&address](const auto& node) { return node.second == address; };
  return std::ranges::count_if(addresses, is_there) == 1
             ? std::ranges::find_if(addresses, is_there)->first
             : "";
}

constexpr const char* kCounters =
    "SELECT pg_postmaster_start_time(), current_setting('fluxpg.traffic', true)";

// Returns what a move must wait for, or NULL. $1 has the slots of the nodes, with commas. A
// switchover keeps only what the WAL has, so all else counts that the server can tell of.
//
// Each unlogged table has a file that ends with _init, and each temporary one a file that begins
// with t. So this finds those of all databases without a session in each. Without track_activities,
// nothing has an age. A process that is not known to do the server's own upkeep counts like a
// client.
constexpr const char* kObstacle = R"(
WITH folders (path) AS (
  SELECT 'base'
  UNION ALL
  SELECT format('pg_tblspc/%s/%s', oid, version) FROM pg_tablespace, pg_ls_dir('pg_tblspc/' || oid, true, false) version),
sessions AS (
  SELECT * FROM pg_stat_get_activity(NULL)
  WHERE pid <> pg_backend_pid() AND backend_type NOT IN ('autovacuum worker', 'autovacuum launcher', 'walsender'))
SELECT coalesce(
  (SELECT 'the end of the import' FROM pg_subscription WHERE subname = ')" FLUXPG_IMPORT_SUBSCRIPTION
                                  R"(' LIMIT 1),
  (SELECT 'the end of a prepared transaction' FROM pg_prepared_xact() LIMIT 1),
  (SELECT format('the slot %I to have the option failover, because a move would delete it', slot_name) FROM pg_get_replication_slots()
   WHERE slot_type = 'logical' AND NOT failover AND NOT temporary LIMIT 1),
  (SELECT format('the slot %I to be gone, because a move would delete it', slot_name) FROM pg_get_replication_slots()
   WHERE temporary OR slot_type = 'physical' AND slot_name <> ALL (string_to_array($1, ',')) LIMIT 1),
  (SELECT 'the end of a subscription''s first copy' FROM pg_stat_get_subscription(NULL) WHERE relid IS NOT NULL LIMIT 1),
  (SELECT 'a moment without a long transaction' FROM sessions
   WHERE xact_start < now() - interval '5 s' OR state = 'disabled' AND coalesce(backend_xid, backend_xmin) IS NOT NULL LIMIT 1),
  (SELECT 'a moment without a long statement' FROM sessions
   WHERE state = 'active' AND query_start < now() - interval '5 s' AND backend_type !~ '^logical replication' LIMIT 1),
  (SELECT 'a moment without an advisory lock' FROM pg_lock_status() WHERE locktype = 'advisory' LIMIT 1),
  (SELECT 'a moment without a cursor WITH HOLD' FROM sessions
   WHERE pid::text = ANY (string_to_array(current_setting('fluxpg.held_cursors', true), ',')) LIMIT 1),
  (SELECT CASE WHEN file ~ '^t' THEN format('the database %I to have no temporary table, which a move would delete', datname)
               ELSE format('the database %I to have no unlogged table or sequence, which a move would empty', datname) END
   FROM pg_database, folders, pg_ls_dir(path || '/' || oid, true, false) file WHERE file ~ '^t\d+_|_init$' LIMIT 1)))";

}  // namespace

supervisor::health::TrafficMeter::Counts counts_from(
    const std::string& counters, const std::string& origins, const std::string& self,
    const std::map<std::string, std::string>& addresses) {
  std::map<std::uint64_t, std::string> nodes{{kOwnOrigin, self}};
  std::uint64_t number = 0;
  std::istringstream numbered(origins);
  for (std::string address; numbered >> number >> address;)
    nodes.try_emplace(number, node_at(address, addresses));
  supervisor::health::TrafficMeter::Counts counts;
  std::istringstream counted(counters);
  for (std::uint64_t trips = 0, commits = 0, remaining = 0;
       counted >> number >> trips >> commits >> remaining;) {
    // What another node has sent did cross the network, whatever the forecast says.
    counts[number] = {nodes[number], number == kOwnOrigin ? remaining : trips, commits};
  }
  return counts;
}

TrafficProbe::TrafficProbe(const ProbeContext& around)
    : around_(around),
      meter_(supervisor::PlacementSettings{.primary_on = "",
                                           .move_after = context_.settings.move_after}
                 .traffic_window()) {}

void TrafficProbe::look() {
  if (now() < next_count_)
    return;
  next_count_ = now() + kCountEvery;
  if (leads() && !counting_)
    count();
  context_.feed(supervisor::TrafficSeen{traffic()});
}

// HAProxy is asked second, so that it knows each origin that the counters have.
void TrafficProbe::count() {
  std::map<std::string, std::string> addresses;
  for (const supervisor::NodeView& node : around_.view.nodes()) {
    // A node whose daemon is down may still serve clients.
    if (node.lives() || !addresses.contains(node.name))
      addresses[node.name] = node.endpoint.address;
  }
  counting_ = true;
  session_.run({kCounters}, [this, addresses](const SqlResult& rows) {
    counting_ = rows && rows->size() == 1;
    if (!counting_)
      return;
    haproxy_socket(context_)("origins", [this, addresses, row = rows->front(),
                                         at = now()](const SocketAnswer& origins) {
      counting_ = false;
      if (origins)
        meter_.take(at, row.at(0), counts_from(row.at(1), *origins, around_.self.name, addresses));
    });
  });
}

std::optional<supervisor::Traffic> TrafficProbe::traffic() const {
  auto loads = leads() ? meter_.loads(now()) : std::nullopt;
  if (!loads)
    return std::nullopt;
  return supervisor::Traffic{
      std::move(*loads), static_cast<std::uint32_t>(around_.server.sample().needed),
      is_there(context_.settings.postgres_data_dir + "/" FLUXPG_PRIMARY_MOVES)};
}

void TrafficProbe::search_obstacle(const supervisor::FindMoveObstacle& order) {
  if (!leads() || session_.busy() || now() < next_search_)
    return;
  const std::string node_slots =
      order.node_slots | std::views::join_with(',') | std::ranges::to<std::string>();
  session_.run({kObstacle, {node_slots}}, [this, asked_at = now()](const SqlResult& rows) {
    const bool has_answered = rows && rows->size() == 1;
    std::string obstacle =
        has_answered ? rows->front().at(0) : "the primary to tell of its sessions and tables";

    const Duration took = std::min<Duration>(now() - asked_at, seconds(1));
    if (!obstacle.empty())
      next_search_ = now() + std::max(kRestAfterObstacle, kRestFactorAfterObstacle * took);
    context_.feed(supervisor::MoveObstacleSeen{asked_at, std::move(obstacle)});
  });
}

}  // namespace fluxpg::daemon
