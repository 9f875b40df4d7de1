// What a node tells the others about its programs. Each part travels by itself, when it changes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "base/endpoint.hpp"
#include "base/ids.hpp"
#include "supervisor/core/interface/dumps.hpp"
#include "supervisor/core/interface/placement.hpp"
#include "supervisor/core/interface/problem.hpp"
#include "supervisor/core/interface/routing.hpp"
#include "supervisor/core/interface/upgrade.hpp"
#include "supervisor/core/interface/variables.hpp"
#include "supervisor/core/interface/vitals.hpp"
#include "supervisor/core/interface/work.hpp"

namespace fluxpg::supervisor {

// Why a program of this node does not work.
struct DiagnosisReport {
  struct Failure {
    std::string text;  // continues "PostgreSQL on NODE ...", and has no secrets
    bool is_damage = false;
    bool operator==(const Failure&) const = default;
  };
  std::map<std::string, Failure> failing;  // by program
  std::string start = {};                  // what a PostgreSQL does that neither works nor fails
  std::string kept = {};                   // the folder of databases with commits of their own
  // The agent adds these.
  std::string needs_operator = {};
  std::string stuck = {};
  std::optional<std::string> repair = {};  // what it waits for
  bool operator==(const DiagnosisReport&) const = default;
};
struct DiagnosisSeen {
  DiagnosisReport report;
  bool control_file_is_damaged = false;
};

// What will stop the database, or lose data, if nobody acts.
struct WarningsReport {
  struct Warning {
    std::string kind;
    std::string subject;
    std::string text;
    bool operator==(const Warning&) const = default;
  };
  std::vector<Warning> warnings;
  bool operator==(const WarningsReport&) const = default;
};

// The most urgent first.
struct WarningKind {
  const char* name;
  Code code;
  Severity severity = Severity::kWarning;
};
constexpr WarningKind kWarningKinds[] = {{"last ids", "ids-run-out", Severity::kError},
                                         {"ids", "ids-run-out"},
                                         {"slot", "slot-holds-rows"},
                                         {"memory", "out-of-memory"},
                                         {"collation", "collation-changed"},
                                         {"unlogged", "unlogged-tables"}};

// The logical replication slots of a primary, or a standby's copies of them.
struct SlotsReport {
  struct Slot {
    std::string name;
    bool failover = false;
    bool active = false;  // a consumer is connected
    bool lost = false;
    bool copy = false;
    bool operator==(const Slot&) const = default;
  };
  std::vector<Slot> slots;
  bool operator==(const SlotsReport&) const = default;
};
// Writes the kind of record at which the copies of a slot can move on.
struct AdvanceSlots {};

using Figures = std::map<std::string, double>;

// What a tool in database/ reports.
struct ToolReport {
  std::vector<Problem> conditions;  // without a node
  std::string summary = {};
  std::string progress = {};
  Figures figures = {};
  // The system identifier of the one that it is about; empty: it does not say.
  std::string database = {};
  bool operator==(const ToolReport&) const = default;
};
struct CreationReport : ToolReport {};  // of the first database
struct ImportReport : ToolReport {};    // of an imported database that follows its source
// Each node's backup program reads the repository itself, so this is no part of the report.
struct BackupsReported {
  ToolReport report;
};

// The daemons' outputs tell these to each other, and the agent only carries them.
struct OutputsReport {
  std::string text;
  bool operator==(const OutputsReport&) const = default;
};
struct AlertsReport : OutputsReport {};    // which alerts were sent
struct FailoverReport : OutputsReport {};  // the journal's event

// nullopt withdraws the part.
template <class... Parts>
using OnePartOf = std::variant<std::optional<Parts>...>;
using ReportPart =
    OnePartOf<health::Report, RouteReport, health::DumpReport, VariablesReport, WorkReport,
              UpgradeReport, PlacementReport, LocalReads, DiagnosisReport, WarningsReport,
              SlotsReport, CreationReport, ImportReport, AlertsReport, FailoverReport>;
constexpr std::size_t kReportParts = std::variant_size_v<ReportPart>;

// A part that needs nothing from a rule goes into this node's report as it is.
struct PartMeasured {
  ReportPart part;
};

struct SendReport {
  struct Reader {
    Endpoint endpoint;
    Duration grace{};  // the next repetition may take so much longer than usual
  };
  ReportPart part;
  ClusterId cluster;  // to which this node belongs; zero: it does not know yet
  std::vector<Reader> readers;
};

struct ReportHeard {
  NodeId node;
  ReportPart part;
  ClusterId cluster = {};
  Duration grace = {};
};

}  // namespace fluxpg::supervisor
