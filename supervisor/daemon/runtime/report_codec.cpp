#include "supervisor/daemon/runtime/report_codec.hpp"

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/clients/tool_report.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/os/volume/upgrade_files.hpp"

namespace fluxpg::supervisor {

// The value of an enumeration that has this name; `unknown` for a name of a newer release.
template <class Enum>
Enum value_named(const nlohmann::json& name, Enum last, Enum unknown) {
  for (int each = 0; each <= static_cast<int>(last); ++each) {
    if (name == to_text(static_cast<Enum>(each)))
      return static_cast<Enum>(each);
  }
  return unknown;
}

namespace health {
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(
    Report, primary, timeline, answers, fit, fault, sick, ailing_ms, streams, alone, received,
    replayed, free_mb, lacks_mb, roomy, refuses, down, stopped, work, done_mb, total_mb,
    hears_primary, primary_commits, has_margin, fills, wants_checkpoint, doubts_pages, damaged,
    damage_id, verified_for, intact_backup, refused_settings, wants_sound_copy, damaged_indexes,
    rebuilds, only_session_stopped, login_is_damaged, lacks_module, ports, busy)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(DumpReport, dumps, flawed, is_standby, is_ready,
                                                makes, trouble, loss)
}  // namespace health

NLOHMANN_JSON_SERIALIZE_ENUM(ServerState, {{ServerState::kUnknown, "unknown"},
                                           {ServerState::kDown, "down"},
                                           {ServerState::kStandby, "standby"},
                                           {ServerState::kPrimary, "primary"}})
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(RouteReport, name, state, max_connections, hold,
                                                drained, pinned)

void to_json(nlohmann::json& json, const VariablesReport& report) {
  json = report.variables;
}
void from_json(const nlohmann::json& json, VariablesReport& report) {
  json.get_to(report.variables);
}

void to_json(nlohmann::json& json, const WorkReport& report) {
  json = nlohmann::json::array({to_text(report.work)});
}
void from_json(const nlohmann::json& json, WorkReport& report) {
  report.work = value_named(json.at(0), Work::kPlacement, Work::kSwitchover);
}

// ---- a major upgrade ----

void to_json(nlohmann::json& json, UpgradeStage stage) {
  json = to_text(stage);
}
void from_json(const nlohmann::json& json, UpgradeStage& stage) {
  stage = value_named(json, UpgradeStage::kReturns, UpgradeStage::kNone);
}

// The fields of a report, with their names in the bulletin.
template <class Report, class Visit>
void visit_upgrade_report(Report& report, Visit visit) {
  visit("major", report.major);
  visit("wish", report.wanted_major);
  visit("has_programs", report.has_programs);
  visit("is_calm", report.is_calm);
  visit("is_busy", report.is_busy);
  visit("ready", report.ready);
  visit("attempts", report.attempts);
  visit("saved", report.saved);
  visit("progress", report.progress);
  visit("stage", report.stage);
  visit("second", report.second);
  visit("refusal", report.refusal);
}

void to_json(nlohmann::json& json, const UpgradeReport& report) {
  visit_upgrade_report(report,
                       [&json](const char* name, const auto& value) { json[name] = value; });
}

void from_json(const nlohmann::json& json, UpgradeReport& report) {
  report = {};
  visit_upgrade_report(report,
                       [&json](const char* name, auto& value) { value = json.value(name, value); });
}

// ---- where the clients are ----

double in_hundredths(double rate) {
  return std::round(100 * rate) / 100;
}
nlohmann::json share_as_json(std::optional<double> share) {
  return share ? nlohmann::json(in_hundredths(*share)) : nlohmann::json(nullptr);
}
std::optional<double> share_from(const nlohmann::json& share) {
  if (share.is_null())
    return std::nullopt;
  return std::clamp(share.get<double>(), 0.0, 1.0);
}

void to_json(nlohmann::json& json, const Load& load) {
  json = {{"trips", in_hundredths(load.trips)}, {"commits", in_hundredths(load.commits)}};
}
void from_json(const nlohmann::json& json, Load& load) {
  load = {json.at("trips"), json.at("commits")};
  if (load.trips < 0 || load.commits < 0)
    throw nlohmann::json::out_of_range::create(406, "a load is negative", &json);
}
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Traffic, loads, confirmations, moves_by_default)

void to_json(nlohmann::json& json, const PlacementReport& report) {
  json = {{"round_trips_ms", report.round_trips_ms},
          {"primary_on", report.primary_on},
          {"reads_locally", report.reads_locally}};
  if (report.traffic)
    json["traffic"] = *report.traffic;
}
void from_json(const nlohmann::json& json, PlacementReport& report) {
  report = {json.at("round_trips_ms"), std::nullopt, json.at("primary_on"),
            json.at("reads_locally")};
  if (json.contains("traffic"))
    report.traffic = json.at("traffic").get<Traffic>();
}

void to_json(nlohmann::json& json, const LocalReads& reads) {
  json = {{"local", reads.local},
          {"primary", reads.primary},
          {"share", share_as_json(reads.share)},
          {"why", reads.why}};
  json["oldest_transaction_ms"] = to_ms(reads.oldest_local_transaction);
  json["trips"] = {{"local", reads.trips.local},
                   {"primary", reads.trips.primary},
                   {"share", share_as_json(reads.trips.share)},
                   {"primary_last_minute", reads.trips.primary_last_minute}};
}
void from_json(const nlohmann::json& json, LocalReads& reads) {
  constexpr std::size_t kLongestWhy = 300;
  constexpr double kGreatestAgeMs = 1e12;  // far beyond any real age, and fits into a Duration
  reads = {json.at("local"), json.at("primary"), share_from(json.at("share")),
           daemon::plain_text(daemon::text_at(json, "why"), kLongestWhy)};
  const double oldest_ms =
      std::clamp(json.value("oldest_transaction_ms", 0.0), 0.0, kGreatestAgeMs);
  reads.oldest_local_transaction = milliseconds(std::llround(oldest_ms));
  const nlohmann::json& trips = json.at("trips");
  reads.trips = {trips.at("local"), trips.at("primary"), share_from(trips.at("share")),
                 trips.at("primary_last_minute")};
}

// ---- findings ----

void to_json(nlohmann::json& json, const DiagnosisReport& report) {
  json = nlohmann::json::object();
  for (const auto& [program, failure] : report.failing) {
    json[program] = failure.text;
    if (failure.is_damage)
      json["repairs " + program] = true;
  }
  for (const auto& [name, text] :
       {std::pair("start", report.start), std::pair("kept", report.kept),
        std::pair("operator", report.needs_operator), std::pair("stuck", report.stuck)}) {
    if (!text.empty())
      json[name] = text;
  }
  if (report.repair)
    json["repair"] = *report.repair;
}
void from_json(const nlohmann::json& json, DiagnosisReport& report) {
  report = {{},
            json.value("start", ""),
            json.value("kept", ""),
            json.value("operator", ""),
            json.value("stuck", "")};
  for (const std::string program : {"fluxpgd", "etcd", "PostgreSQL"}) {
    if (json.contains(program))
      report.failing[program] = {json.at(program), json.contains("repairs " + program)};
  }
  if (json.contains("repair"))
    report.repair = json.at("repair").get<std::string>();
}

void to_json(nlohmann::json& json, const WarningsReport& report) {
  constexpr std::size_t kFitsIntoBulletin = 15'000;
  json = nlohmann::json::array();
  for (const WarningsReport::Warning& each : report.warnings)
    json.push_back(nlohmann::json::array({each.kind, each.subject, each.text}));
  while (daemon::ascii_json(json).size() > kFitsIntoBulletin)
    json.erase(json.size() - 1);
}
void from_json(const nlohmann::json& json, WarningsReport& report) {
  for (const nlohmann::json& row : json)
    report.warnings.push_back({row.at(0), row.at(1), row.at(2)});
}

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT(SlotsReport::Slot, name, failover, active, lost,
                                                copy)
void to_json(nlohmann::json& json, const SlotsReport& report) {
  json = report.slots;
}
void from_json(const nlohmann::json& json, SlotsReport& report) {
  json.get_to(report.slots);
}

}  // namespace fluxpg::supervisor

namespace fluxpg::daemon {

namespace {

using supervisor::ReportPart;

// In the order of ReportPart.
constexpr auto kTopics = std::to_array<std::string_view>(
    {"vitals", "route", "dumps", "variables", "planned-change", "upgrade", "placement", "reads",
     "diagnosis", "wear", "logical-slots", "creation", "import", "alerts", "failover"});
static_assert(kTopics.size() == supervisor::kReportParts);

template <class Part>
concept OfTool = std::derived_from<Part, ToolReport>;
template <class Part>
concept IsOpaque = std::derived_from<Part, supervisor::OutputsReport>;

template <class Part>
std::string text_of(const Part& part) {
  if constexpr (OfTool<Part>) {
    return tool_report_text(part);
  } else if constexpr (IsOpaque<Part>) {
    return part.text;
  } else {
    return ascii_json(nlohmann::json(part));
  }
}

// These three have many fields, and most have their default value.
std::string text_of(const supervisor::health::Report& report) {
  auto fields = without_defaults<nlohmann::json>(report);
  fields["reads_on_request"] = true;  // or 0.6.0 takes this copy for sound before it is read
  return ascii_json(fields);
}
std::string text_of(const supervisor::health::DumpReport& report) {
  return ascii_json(without_defaults<nlohmann::json>(report));
}
std::string text_of(const supervisor::UpgradeReport& report) {
  return ascii_json(without_defaults<nlohmann::json>(report));
}

template <class Part>
void read_part(const std::string& text, std::optional<Part>& part) {
  if constexpr (OfTool<Part>) {
    part = tool_report_from(text).transform([](const ToolReport& report) { return Part{report}; });
  } else if constexpr (IsOpaque<Part>) {
    part = Part{{text}};
  } else {
    part = value_from_json<nlohmann::json, Part>(text);
  }
}

template <std::size_t... Index>
ReportPart withdrawn_part(std::size_t index, std::index_sequence<Index...>) {
  return std::array{ReportPart(std::in_place_index<Index>)...}.at(index);
}

}  // namespace

gossip::Bulletin bulletin_of(const NodeId& from, ClusterId cluster, const ReportPart& part) {
  return {.from = from,
          .topic = std::string(kTopics.at(part.index())),
          .text = std::visit([](const auto& said) { return said ? text_of(*said) : ""; }, part),
          .cluster = cluster ? std::optional(cluster) : std::nullopt};
}

std::optional<supervisor::ReportHeard> report_in(const gossip::Bulletin& bulletin) {
  const auto index =
      static_cast<std::size_t>(std::ranges::find(kTopics, bulletin.topic) - kTopics.begin());
  if (index == kTopics.size())
    return std::nullopt;
  ReportPart part = withdrawn_part(index, std::make_index_sequence<kTopics.size()>());
  if (!bulletin.text.empty())
    std::visit([&bulletin](auto& said) { read_part(bulletin.text, said); }, part);
  return supervisor::ReportHeard{bulletin.from, std::move(part),
                                 bulletin.cluster.value_or(ClusterId{}),
                                 milliseconds(bulletin.grace_ms.value_or(0))};
}

}  // namespace fluxpg::daemon
