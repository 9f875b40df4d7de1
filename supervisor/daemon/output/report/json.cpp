// Writes the reports as JSON.
#include <cmath>
#include <nlohmann/json.hpp>

#include "base/names.hpp"
#include "supervisor/daemon/output/report/certificate.hpp"
#include "supervisor/daemon/output/report/decision.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::report {
namespace {

using Json = nlohmann::ordered_json;
using discovery::Presence;

// A zero id becomes null.
template <class Id>
Json id(const Id& value) {
  return value ? Json(to_text(value)) : Json(nullptr);
}

Json or_null(const std::string& text) {
  return text.empty() ? Json(nullptr) : Json(text);
}

template <class Value>
Json or_null(const std::optional<Value>& value) {
  return value ? Json(*value) : Json(nullptr);
}

template <class Range, class Convert>
Json array_of(const Range& range, Convert convert) {
  Json array = Json::array();
  for (const auto& each : range)
    array.push_back(convert(each));
  return array;
}

Json is_listed(Presence listed) {
  return listed == Presence::kUnknown ? Json(nullptr) : Json(listed == Presence::kListed);
}

Json when(std::int64_t unix_ms) {
  return unix_ms == 0 ? Json(nullptr) : Json(iso_date(unix_ms));
}

std::string dump(const Json& json) {
  return json.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

const char* link_state(gossip::LinkState state) {
  return fluxpg::name_of(state, {"unknown", "ok", "suspect", "cut", "refused"});
}

Json evidence(const verdict::Evidence& e) {
  return {{"kind", e.kind}, {"outcome", e.outcome}, {"ms", e.ms}};
}

Json vote(const verdict::Vote& v) {
  return {{"voter", id(v.voter)},      {"node_id", id(v.node)},
          {"vote", to_text(v.choice)}, {"listing", to_text(v.listing)},
          {"reason", v.reason},        {"evidence", array_of(v.evidence, evidence)}};
}

Json decision(const record::Record& r) {
  return {{"epoch", r.epoch.value},
          {"kind", to_text(r.change.kind)},
          {"member_id", id(r.change.member)},
          {"node_id", id(r.change.node)},
          {"name", r.change.name},
          {"rule", to_text(r.change.rule)},
          {"reason", r.change.reason},
          {"outcome", outcome(r)},
          {"detail", r.detail},
          {"remover", id(r.remover)},
          {"decided_at", when(r.decided_at_ms)},
          {"closed_by", id(r.closed_by)},
          {"closed_at", when(r.closed_at_ms)},
          {"command", r.command}};
}

Json member(const supervisor::MemberRow& row) {
  return {{"node_id", id(row.node)},
          {"name", row.name},
          {"address", row.endpoint},
          {"gossip", gossip_text(row)},
          {"gossip_for_seconds", row.gossip_for_seconds},
          {"incarnation", row.incarnation.value},
          {"etcd",
           {{"member_id", id(row.member)}, {"role", to_text(row.role)}, {"leader", row.leader}}},
          {"postgres", to_text(row.postgres)},
          {"listed", is_listed(row.listed)},
          {"version", row.version},
          {"standing", to_text(row.standing)},
          {"note", row.note}};
}

Json measured(const supervisor::Vitals& v) {
  return {{"answers", v.answers},
          {"commits", v.commits},
          {"streams", v.streams},
          {"received_lsn", v.received_lsn},
          {"replayed_lsn", v.replayed_lsn},
          {"lag_bytes", or_null(v.lag_bytes)},
          {"lag_seconds", or_null(v.lag_seconds)},
          {"free_bytes", v.free_bytes},
          {"disk_full", v.disk_full},
          {"ports", v.ports}};
}

Json local_reads(const supervisor::LocalReads& r) {
  Json all = {
      {"local", r.local}, {"primary", r.primary}, {"share", or_null(r.share)}, {"why", r.why}};
  all["round_trips"] = {{"local", r.trips.local},
                        {"primary", r.trips.primary},
                        {"share", or_null(r.trips.share)},
                        {"primary_last_minute", r.trips.primary_last_minute}};
  all["oldest_transaction_ms"] = to_ms(r.oldest_local_transaction);
  return all;
}

Json replaced_json(const record::ReplacedPrimary& replaced) {
  if (replaced.name.empty())
    return nullptr;
  Json parts = Json::array();
  for (const record::TimePart& part : replaced.parts)
    parts.push_back({{"name", part.name}, {"seconds", static_cast<double>(part.ms) / 1000}});
  return {{"name", replaced.name},
          {"reason", record::reason(replaced)},
          {"parts", parts},
          {"promised_by", replaced.promised_by},
          {"at", when(replaced.at_ms)}};
}

// The part that the JSON of `status` and `members` share.
Json overview(const NodeStatus& s) {
  Json members = Json::array();
  for (const supervisor::MemberRow& row : s.members) {
    members.push_back(member(row));
    if (row.vitals)
      members.back()["vitals"] = measured(*row.vitals);
    if (row.round_trip_ms)
      members.back()["primary_rtt_ms"] = *row.round_trip_ms;
    if (row.reads)
      members.back()["local_reads"] = local_reads(*row.reads);
  }
  return {{"app", s.app},
          {"health", to_text(s.health())},
          {"voters", s.voters},
          {"voters_live", s.voters_live},
          {"failures_survivable", s.failures_survivable},
          {"commits", to_text(s.commits)},
          {"slow_failover", s.slow_failover},
          {"replaced_primary", replaced_json(s.replaced)},
          {"cluster_id", id(s.cluster)},
          {"system_id", or_null(s.system_id)},
          {"self", id(s.self)},
          {"remover", s.remover ? id(*s.remover) : Json(nullptr)},
          {"epoch", s.epoch.value},
          {"open_decision", s.open_decision ? decision(*s.open_decision) : Json(nullptr)},
          {"evictions", to_text(s.evictions)},
          {"members", std::move(members)}};
}

Json ballot(const supervisor::BallotView& b) {
  return {{"member_id", id(b.victim)},    {"name", b.victim_name},
          {"state", to_text(b.state)},    {"dead_votes", b.agreeing},
          {"needed", b.needed},           {"detail", b.detail},
          {"seconds_ago", b.seconds_ago}, {"votes", array_of(b.votes, vote)}};
}

Json condition(const supervisor::Problem& p) {
  return {{"code", p.code.text()}, {"node", or_null(p.node)},
          {"subject", p.subject},  {"severity", to_text(p.severity)},
          {"text", p.text},        {"remedy", p.code.remedy()}};
}

Json leave(const supervisor::LeaveView& l) {
  return {
      {"state", to_text(l.state)}, {"waits_for", or_null(l.detail)}, {"since", when(l.since_ms)}};
}

Json survivor(const supervisor::Survivor& s) {
  Json json = {{"node_id", to_text(s.node)},
               {"name", s.name},
               {"address", s.address},
               {"self", s.self},
               {"cluster_id", id(s.cluster)},
               {"voter", s.copy == supervisor::EtcdCopy::kOfVoter},
               {"learner", s.copy == supervisor::EtcdCopy::kOfLearner},
               {"data", data_text(s.data)},
               {"raft_index", or_null(s.raft_index)},
               {"raft_term", s.raft_index ? Json(s.raft_term) : Json(nullptr)},
               {"postgres", nullptr}};
  if (s.postgres)
    json["postgres"] = {{"role", to_text(s.postgres->role)},
                        {"timeline", s.postgres->timeline},
                        {"lsn", lsn_text(s.postgres->lsn)}};
  return json;
}

Json lost_voter(const supervisor::LostVoter& v) {
  return {
      {"member_id", to_text(v.member)}, {"node_id", id(v.node)}, {"name", v.name},
      {"address", v.address},           {"since", v.since},      {"listed", is_listed(v.listed)},
      {"may_live", or_null(v.may_live)}};
}

Json majority_loss(const supervisor::MajorityLoss& loss) {
  const supervisor::Survivor* best = supervisor::most_advanced(loss);
  return {{"cluster_id", to_text(loss.cluster)},
          {"voters", loss.voters},
          {"needed", loss.needed},
          {"live", loss.live},
          {"unsure", or_null(loss.unsure)},
          {"cure", loss.cure},
          {"lost", array_of(loss.lost, lost_voter)},
          {"survivors", array_of(loss.survivors, survivor)},
          {"most_advanced", best == nullptr ? Json(nullptr) : Json(to_text(best->node))}};
}

}  // namespace

std::string recover_json(const NodeStatus& s, const std::string& obstacle) {
  return dump({{"app", s.app},
               {"refused", or_null(obstacle)},
               {"majority_loss", s.loss ? majority_loss(*s.loss) : Json(nullptr)}});
}

std::string leave_json(const NodeStatus& s) {
  return dump(s.leave ? leave(*s.leave) : Json{{"state", "stays"}});
}

std::string status_json(const NodeStatus& s) {
  Json json = overview(s);
  if (s.writable)
    json["writable"] = *s.writable;
  json["version"] = s.version;
  if (s.postgres_major != 0)
    json["postgres_version"] = s.postgres_major;
  if (s.upgrade)
    json["upgrade"] = {{"to", s.upgrade->to}, {"stage", to_text(s.upgrade->stage)}};
  if (s.upgrade && !s.upgrade->second.empty())
    json["upgrade"]["second"] = s.upgrade->second;
  for (const char* list : {"problems", "conditions"})
    json[list] = Json::array();
  for (const auto* list : {&s.problems, &s.warnings}) {
    for (const supervisor::Problem& problem : *list) {
      json[list == &s.problems ? "problems" : "warnings"].push_back(problem.text);
      json["conditions"].push_back(condition(problem));
    }
  }
  for (const supervisor::Suggestion& each : s.suggestions)
    json["suggestions"].push_back(
        {{"code", each.code}, {"node", or_null(each.node)}, {"text", each.text}});
  if (s.dumps)
    json["dumps"] = {{"newest", s.dumps->newest}, {"copies", s.dumps->copies}};
  if (s.dumps && s.dumps->newest != 0)
    json["dumps"]["age"] = s.dumps->age;
  json["backups"] = or_null(s.backups);
  for (const auto& [name, value] : s.backup_figures)
    json["backup_figures"][name] = std::llround(value);
  json["doing"] = Json::array();
  for (const supervisor::Activity& doing : s.doing) {
    json["doing"].push_back(
        {{"what", doing.what},
         {"waits_for", or_null(doing.waits_for)},
         {"node", or_null(doing.node)},
         {"waited_seconds", doing.waited ? Json(to_ms(*doing.waited) / 1000) : Json(nullptr)}});
  }
  if (s.loss)
    json["majority_loss"] = majority_loss(*s.loss);
  json["ballot"] = s.ballot ? ballot(*s.ballot) : Json(nullptr);
  if (s.leave)
    json["leave"] = leave(*s.leave);
  for (const supervisor::Volume& volume : s.volumes)
    json["volumes"].push_back(
        {{"path", volume.path}, {"free_bytes", volume.free_bytes}, {"bytes", volume.bytes}});
  json["last_decision"] = s.history.empty() ? Json(nullptr) : decision(s.history.front());
  json["counters"] = s.counters;
  return dump(json);
}

std::string members_json(const NodeStatus& snapshot) {
  return dump(overview(snapshot));
}

std::string matrix_json(const NodeStatus& snapshot) {
  Json links = Json::array();
  for (const supervisor::MatrixLink& link : snapshot.links) {
    const bool measured = link.state == gossip::LinkState::kOk;
    links.push_back({{"from", id(link.from)},
                     {"to", id(link.to)},
                     {"state", link_state(link.state)},
                     {"rtt_ms", measured ? Json(link.rtt_ms) : Json(nullptr)}});
  }
  return dump({{"nodes", array_of(snapshot.nodes, id<NodeId>)}, {"links", std::move(links)}});
}

std::string decisions_json(const NodeStatus& snapshot) {
  return dump({{"app", snapshot.app}, {"decisions", array_of(all_decisions(snapshot), decision)}});
}

std::string explain_json(const record::Record& record, const Signing& verifier,
                         const record::ReplacedPrimary& replaced) {
  const CertificateCheck checked = check(record, verifier);
  Json json = decision(record);
  if (!replaced.name.empty())
    json["replaced_primary"] = replaced_json(replaced);
  json["peer_url"] = record.change.peer_url;
  json["electorate"] = {{"cluster_id", id(record.electorate.cluster)},
                        {"voters", array_of(record.electorate.voters, id<MemberId>)}};
  const bool has_certificate = record.certificate != verdict::Certificate{};
  json["certificate_valid"] = has_certificate || record.change.kind == record::Kind::kRemove
                                  ? Json(checked.valid)
                                  : Json(nullptr);
  json["certificate_detail"] = checked.why;
  json["votes"] = Json::array();
  for (std::size_t i = 0; i < record.certificate.votes.size(); ++i) {
    Json entry = vote(record.certificate.votes[i]);
    entry["signature_valid"] = static_cast<bool>(checked.signatures[i]);
    json["votes"].push_back(std::move(entry));
  }
  return dump(json);
}

}  // namespace fluxpg::report
