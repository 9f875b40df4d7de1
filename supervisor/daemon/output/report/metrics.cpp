// Writes a node's status as metrics for Prometheus. There is no registry, because the status
// already has all values.
#include <prometheus/metric_family.h>
#include <prometheus/text_serializer.h>

#include <map>
#include <set>

#include "discovery/types.hpp"
#include "supervisor/daemon/output/report/decision.hpp"

namespace fluxpg::report {
namespace {

using prometheus::MetricType;
using supervisor::MemberRow;
using Labels = std::vector<prometheus::ClientMetric::Label>;

constexpr const char* kUndescribed = "Events since this daemon started.";

class Families {
 public:
  // Each series names the node that reports it, so that Prometheus can hold the answers of all
  // nodes.
  explicit Families(std::string by) : by_(std::move(by)) {}
  // A name that ends in _total is a counter's.
  template <class Number>
  void add(const std::string& name, const std::string& help, Number value, Labels labels = {}) {
    const MetricType type = name.ends_with("_total") ? MetricType::Counter : MetricType::Gauge;
    if (families_.empty() || families_.back().name != name)
      families_.push_back({name, help, type, {}});
    // A dead node and the new node at its address have the same name. Prometheus does not accept
    // the same series twice.
    std::string series = name;
    for (const auto& label : labels)
      series += '\0' + label.value;
    if (!series_.insert(series).second)
      return;
    prometheus::ClientMetric metric;
    metric.label = std::move(labels);
    metric.label.push_back({"by", by_});
    (type == MetricType::Counter ? metric.counter.value : metric.gauge.value) =
        static_cast<double>(value);
    families_.back().metric.push_back(std::move(metric));
  }
  std::string text() const { return prometheus::TextSerializer().Serialize(families_); }

 private:
  std::string by_;
  std::vector<prometheus::MetricFamily> families_;
  std::set<std::string> series_;
};

// Describes all counters with the same first word, such as "evictions" in
// "evictions.unlisted.done".
struct Counter {
  std::string help;
  std::vector<std::string> labels = {};
  // Shown as 0 from the start. Otherwise Prometheus would miss the first event, because it only
  // notices changes of a series that exists.
  std::vector<std::string> kinds = {};
  const char* suffix = "_total";
};

std::vector<std::string> eviction_kinds() {
  std::vector<std::string> result;
  for (const char* rule :
       {"unlisted", "listed-replacement", "tolerance", "listed-grace", "consent"}) {
    for (const char* outcome : {"done", "refuted", "void", "refused"})
      result.push_back(std::string(rule) + "." + outcome);
  }
  return result;
}

std::vector<std::string> discovery_faults() {
  std::vector<std::string> result;
  for (std::size_t i = 0; i < discovery::kFaults; ++i)
    result.emplace_back(discovery::to_text(static_cast<discovery::Fault>(i)));
  return result;
}

const std::map<std::string, Counter>& known_counters() {
  static const std::map<std::string, Counter> kKnown = {
      {"discovery_bad_answers",
       {"Requests for the list of nodes without a usable answer, by fault.",
        {"kind"},
        discovery_faults()}},
      {"discovery_good_answers", {"Usable answers with the list of nodes."}},
      {"evictions",
       {"Evictions that ended while this daemon ran, from the decision history in etcd. Every "
        "daemon counts all of them: take the maximum, "
        "not the sum. done: removed; refuted: the member was alive; void: no effect; refused: by "
        "etcd.",
        {"rule", "outcome"},
        eviction_kinds()}},
      {"gossip_auth_refused", {"Connections refused because of an unknown client key."}},
      {"gossip_bytes_received", {"Bytes of gossip messages received."}},
      {"gossip_bytes_sent", {"Bytes of gossip messages sent."}},
      {"gossip_handshake_failed",
       {"Connections without a CURVE handshake: another secret, another protocol, or silence."}},
      {"gossip_ill_health",
       {.help = "How late this daemon's own timers run. 0 is well.", .suffix = ""}},
      {"gossip_malformed",
       {"Gossip messages received and dropped, by reason.",
        {"kind"},
        {"grammar", "kind", "limits", "multipart", "oversized", "trailing", "value", "version"}}},
      {"gossip_received", {"Gossip messages received."}},
      {"gossip_send_dropped",
       {"Gossip messages not sent: the peer is down, or its queue is full."}},
      {"gossip_sent", {"Gossip messages sent."}},
      {"gossip_stale_route",
       {"Gossip answers not sent, because the connection of the question is gone."}},
      {"unlisted_evictions_of_many",
       {"Evictions of nodes that were no longer listed, while there were more than five voters."}},
      {"verdict",
       {"Events of ballots that this daemon opened or answered, advisory ones included. The kinds "
        "overlap.",
        {"kind"},
        {"agreed_dead", "ballots", "ballots_by_etcd", "invalid_votes", "malformed_referendums",
         "malformed_votes", "not_enough_votes", "vetoed", "votes_by_etcd", "votes_left_in_etcd"}}},
  };
  return kKnown;
}

// For example, "evictions.unlisted.done" becomes
// fluxpg_evictions_total{rule="unlisted",outcome="done"}.
void counters(Families& out, const NodeStatus& s) {
  std::map<std::string, std::uint64_t> all = s.counters;
  for (const auto& [name, counter] : known_counters()) {
    for (const std::string& kind : counter.kinds)
      all.try_emplace(name + "." + kind, 0);
  }
  for (const auto& [key, value] : all) {
    std::size_t dot = key.find('.');
    const std::string name = key.substr(0, dot);
    const Counter counter = known_counters().contains(name) ? known_counters().at(name)
                                                            : Counter{kUndescribed, {"kind"}};
    Labels labels;
    for (const std::string& label : counter.labels) {
      if (dot == std::string::npos)
        break;
      const std::size_t next =
          label == counter.labels.back() ? std::string::npos : key.find('.', dot + 1);
      labels.push_back(
          {label, key.substr(dot + 1, next == std::string::npos ? next : next - dot - 1)});
      dot = next;
    }
    out.add("fluxpg_" + name + counter.suffix, counter.help, value, labels);
  }
}

void own_ports(Families& out, const NodeStatus& s) {
  for (const MemberRow& row : s.members) {
    if (row.node != s.self || !row.vitals)
      continue;
    for (const auto& [port, works] : row.vitals->ports)
      out.add("fluxpg_port_works", "1 if this port of this node leads to the right server.", works,
              {{"port", port}});
  }
}

Labels labels_of(const MemberRow& row) {
  return {{"member", row.name}, {"node", row.node ? short_text(row.node) : ""}};
}

void members(Families& out, const NodeStatus& s) {
  const auto each = [&](const char* name, const char* help, auto field, auto wanted) {
    for (const MemberRow& row : s.members)
      out.add(name, help, row.*field == wanted, labels_of(row));
  };
  each("fluxpg_member_alive", "1 if gossip holds the member alive.", &MemberRow::gossip,
       gossip::State::kAlive);
  each("fluxpg_member_voter", "1 if it votes in etcd.", &MemberRow::role,
       supervisor::EtcdRole::kVoter);
  each("fluxpg_member_listed", "1 if it is in the list of nodes.", &MemberRow::listed,
       discovery::Presence::kListed);
  each("fluxpg_member_primary", "1 if its PostgreSQL is the primary.", &MemberRow::postgres,
       supervisor::PostgresRole::kPrimary);
}

void member_vitals(Families& out, const NodeStatus& s) {
  using supervisor::Vitals;
  const auto each = [&](const char* name, const char* help, auto field) {
    for (const MemberRow& row : s.members) {
      if (!row.vitals)
        continue;
      const std::optional value = (*row.vitals).*field;
      if (value.has_value())
        out.add(name, help, *value, labels_of(row));
    }
  };
  each("fluxpg_member_answers", "1 if its PostgreSQL answers a new session.", &Vitals::answers);
  each("fluxpg_member_streams", "1 if it receives the primary's WAL.", &Vitals::streams);
  each("fluxpg_member_lag_bytes", "WAL of the primary that it has not replayed.",
       &Vitals::lag_bytes);
  each("fluxpg_member_lag_seconds", "Age of the oldest WAL that it has not replayed.",
       &Vitals::lag_seconds);
  each("fluxpg_member_disk_full", "1 if its disk has too little space for writes.",
       &Vitals::disk_full);
}

void waits_of_clients(Families& out, const NodeStatus& s) {
  const auto by_server = [&out](const char* name, const char* help, const MemberRow& row,
                                const auto& counts) {
    for (const auto& [server, count] :
         {std::pair("local", counts.local), std::pair("primary", counts.primary)}) {
      Labels labels = labels_of(row);
      labels.push_back({"server", server});
      out.add(name, help, count, labels);
    }
  };
  for (const MemberRow& row : s.members) {
    if (row.round_trip_ms)
      out.add("fluxpg_member_primary_rtt_seconds", "Its round trip to the primary.",
              *row.round_trip_ms / 1000.0, labels_of(row));
  }
  for (const MemberRow& row : s.members) {
    if (row.reads && row.reads->share)
      out.add("fluxpg_member_local_read_ratio",
              "Share of the last minute's reads that its standby answered.", *row.reads->share,
              labels_of(row));
  }
  for (const MemberRow& row : s.members) {
    if (row.reads)
      by_server("fluxpg_member_reads_total",
                "Reads at its pool with LOCAL_READS, by the server that answered.", row,
                *row.reads);
  }
  for (const MemberRow& row : s.members) {
    if (row.reads && row.reads->trips.share)
      out.add("fluxpg_member_local_round_trip_ratio",
              "Share of the last minute's round trips that stayed on it.", *row.reads->trips.share,
              labels_of(row));
  }
  for (const MemberRow& row : s.members) {
    if (row.reads)
      by_server("fluxpg_member_round_trips_total",
                "Round trips of its pool's clients with LOCAL_READS, by the server that answered.",
                row, row.reads->trips);
  }
}

void links(Families& out, const NodeStatus& s) {
  const Names known = names(s);
  for (const supervisor::MatrixLink& link : s.links) {
    out.add("fluxpg_link_ok", "1 if `from` hears `to` directly.",
            link.state == gossip::LinkState::kOk,
            {{"from", name_of(link.from, known)}, {"to", name_of(link.to, known)}});
  }
  for (const supervisor::MatrixLink& link : s.links) {
    if (link.state != gossip::LinkState::kOk)
      continue;
    out.add("fluxpg_link_rtt_seconds", "Round trip from `from` to `to`.",
            static_cast<double>(link.rtt_ms) / 1000,
            {{"from", name_of(link.from, known)}, {"to", name_of(link.to, known)}});
  }
}

void conditions(Families& out, const NodeStatus& s) {
  std::map<std::tuple<std::string, std::string, std::string>, int> counts;
  for (const auto* list : {&s.problems, &s.warnings}) {
    for (const supervisor::Problem& problem : *list)
      ++counts[{problem.code.text(), to_text(problem.severity), problem.node}];
  }
  for (const auto& [key, count] : counts) {
    out.add(
        "fluxpg_condition", "Problems and warnings with this code.", count,
        {{"code", std::get<0>(key)}, {"severity", std::get<1>(key)}, {"member", std::get<2>(key)}});
  }
}

}  // namespace

std::string metrics(const NodeStatus& s, const std::vector<Reading>& readings) {
  Families out(s.self_name);
  out.add("fluxpg_info", "Always 1.", 1, {{"app", s.app}, {"version", s.version}});
  out.add("fluxpg_health", "0 healthy, 1 degraded, 2 majority lost.", exit_code(s));
  out.add("fluxpg_voters", "Voters in etcd.", s.voters);
  out.add("fluxpg_voters_live", "Voters whose etcd works.", s.voters_live);
  out.add("fluxpg_failures_survivable", "How many more failures the cluster survives.",
          s.failures_survivable);
  out.add("fluxpg_fast_failover",
          "1 if a dead primary is replaced within seconds, 0 if only when Patroni's leader key "
          "expires.",
          s.slow_failover.empty() && s.health() != supervisor::Health::kMajorityLost);
  if (s.writable)
    out.add("fluxpg_writable", "1 if a new session can commit on the primary.", *s.writable);
  own_ports(out, s);
  out.add("fluxpg_commits_on_one_disk", "1 while the primary goes on without its standbys.",
          s.commits == supervisor::Commits::kOneDisk);
  out.add("fluxpg_commits_waiting", "1 while commits wait, because too few standbys stream.",
          s.commits == supervisor::Commits::kWaiting);
  out.add("fluxpg_is_remover", "1 if this node holds the remover key.", s.remover == s.self);
  out.add("fluxpg_remover_known", "1 if a node holds the remover key.", s.remover.has_value());
  out.add("fluxpg_epoch", "Revision of the decision record.", s.epoch.value);
  out.add("fluxpg_decision_open", "1 while a change of membership is under way.",
          s.open_decision.has_value());
  out.add("fluxpg_evictions_enforced", "0 if paused or in shadow.",
          s.evictions == supervisor::Evictions::kEnforced);
  out.add("fluxpg_problems", "Problems that status names.", s.problems.size());
  conditions(out, s);
  for (const supervisor::Volume& volume : s.volumes)
    out.add("fluxpg_disk_bytes", "Size of the disk with this directory.", volume.bytes,
            {{"path", volume.path}});
  for (const supervisor::Volume& volume : s.volumes)
    out.add("fluxpg_disk_free_bytes", "What is free of it.", volume.free_bytes,
            {{"path", volume.path}});
  members(out, s);
  member_vitals(out, s);
  waits_of_clients(out, s);
  links(out, s);
  counters(out, s);
  for (const Reading& reading : readings) {
    Labels labels;
    for (const auto& [name, value] : reading.labels)
      labels.push_back({name, value});
    out.add(reading.name, reading.help, reading.value, labels);
  }
  return out.text();
}

}  // namespace fluxpg::report
