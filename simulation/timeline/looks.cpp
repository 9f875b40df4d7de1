#include "simulation/timeline/looks.hpp"

#include "base/check.hpp"

namespace fluxpg::timeline {

namespace {
constexpr const char* kStyle = R"(
*{box-sizing:border-box;-webkit-print-color-adjust:exact;print-color-adjust:exact}
body{margin:0 auto;padding:14px 20px;max-width:1500px;background:#fff;color:#1c1c1c;font:14px/1.4 Arial,"Liberation Sans",Helvetica,sans-serif}
h1{font-size:22px;line-height:1.2;margin:0}
h2{font-size:15px;margin:14px 0 4px}
header{display:flex;flex-wrap:wrap;gap:6px 12px;align-items:center}
.badge{padding:3px 10px;border-radius:4px;font-weight:bold;color:#fff;background:#00694e}
.failed{background:#b3261e}
.story{margin:6px 0 0;font-size:15px}
.purpose{margin:2px 0 0;color:#555}
.results{display:flex;flex-wrap:wrap;gap:8px;margin:8px 0}
.results div{border:1px solid #c9c9c9;border-left:5px solid #8a8a8a;border-radius:3px;padding:2px 12px 3px 9px}
.results b{display:block;font-size:18px}
.results .good{border-left-color:#00694e}
.results .bad{border-color:#b3261e;border-left-color:#b3261e;color:#b3261e}
.violations{border:2px solid #b3261e;border-radius:4px;padding:6px 12px;margin:8px 0}
.violations ul{margin:2px 0;padding-left:20px}
svg{display:block;width:100%;height:auto}
text{font-size:12px;fill:#1c1c1c}
.small{font-size:11px;fill:#555}
.name{font-size:14px;font-weight:bold}
.tick{text-anchor:middle;fill:#444}
.caption{text-anchor:end;font-size:11px;fill:#444}
.grid{stroke:#e3e3e3}
.lane{stroke:#9a9a9a}
.event text{paint-order:stroke;stroke:#fff;stroke-width:3px;stroke-linejoin:round}
.event path{stroke-width:1}
.cursor{stroke-width:1;stroke-dasharray:2 3;opacity:.55}
.fault path,.lasting{fill:#c2410c}.fault text{fill:#9a3412}
.repair path{fill:#fff;stroke:#c2410c;stroke-width:2}
.decision path{fill:#6b2fa0}.decision text{fill:#54227f;font-weight:bold}
.operator path{fill:#3b3b3b}.operator .cursor{stroke:#3b3b3b}
.role path{fill:#0072b2}.role text{fill:#00527f}
.violation path{fill:#b3261e;stroke:#000;stroke-width:2}.violation text{fill:#b3261e;font-weight:bold}
.fault .cursor,.repair .cursor{stroke:#c2410c}.decision .cursor{stroke:#6b2fa0}.role .cursor{stroke:#0072b2}.violation .cursor{stroke:#b3261e}
.bar{stroke:#fff;stroke-width:1}
.word{font-size:11px;pointer-events:none}
.primary{fill:#0072b2}.replica{fill:#b5dbf3}.database{fill:#dceaf4}
.leader{fill:#00694e}.voter{fill:#a8dcc9}.learner{fill:#e4f4ee;stroke:#00694e;stroke-dasharray:3 2}.nonmember{fill:#f1e9d8}.unknown{fill:#fff}
.stopped{fill:url(#stopped)}.frozen{fill:url(#frozen)}
.alive{fill:#ececec}.doubt{fill:#f3c64b}.dead{fill:#303030}
.majority{fill:#cfe9df}.nomajority{fill:#c2410c}
.primary+.word,.leader+.word,.dead+.word,.nomajority+.word{fill:#fff}
.stopped+.word,.frozen+.word{paint-order:stroke;stroke:#fff;stroke-width:3px}
.writes{fill:#5b8fb0}.failures{fill:#c2410c}
.break{fill:#fff;opacity:.82}.breakline{fill:none;stroke:#8a8a8a}
.legend{display:flex;flex-wrap:wrap;gap:3px 16px;margin:8px 0 0;font-size:12px}
.legend span{white-space:nowrap}
.legend svg{display:inline-block;width:auto;height:14px;vertical-align:-2px;margin-right:4px}
.events{columns:2;column-gap:36px;margin:0;padding:0;list-style:none;font-size:13px}
.events li{break-inside:avoid;padding:1px 0 1px 84px;text-indent:-84px}
.events time{display:inline-block;width:74px;text-indent:0;text-align:right;margin-right:10px;color:#444}
.events i{font-style:normal;color:#555}
.events .violation{color:#b3261e;font-weight:bold}
footer{margin-top:12px;font-size:12px;color:#555}
code{font-family:"Liberation Mono",Menlo,monospace}
)";
}  // namespace

const StateLook& look(State state) {
  static constexpr StateLook kPrimary{
      "primary", "primary", "PostgreSQL is open for writes. Of two, only one can acknowledge them"};
  static constexpr StateLook kReplica{"replica", "replica", "PostgreSQL runs as a standby"};
  static constexpr StateLook kDatabaseRuns{"running", "database",
                                           "PostgreSQL runs, its role is not known"};
  static constexpr StateLook kLeader{"leader", "leader", "etcd voter that leads"};
  static constexpr StateLook kVoter{"voter", "voter", "etcd voter"};
  static constexpr StateLook kLearner{"learner", "learner", "copies etcd's data, no vote yet"};
  static constexpr StateLook kNonMember{"not a member", "nonmember", "not in etcd's member list"};
  static constexpr StateLook kStopped{"stopped", "stopped", "process does not run"};
  static constexpr StateLook kFrozen{"frozen", "frozen", "process exists, but hangs"};
  static constexpr StateLook kSeenAlive{"alive", "alive", "all other nodes think it is alive"};
  static constexpr StateLook kSeenDisputed{"in doubt", "doubt",
                                           "a node suspects it, or thinks that it is dead"};
  static constexpr StateLook kSeenDead{"dead", "dead", "all other nodes think it is dead"};
  static constexpr StateLook kSeenUnknown{"unknown", "unknown", "no other node can tell"};
  static constexpr StateLook kMajority{"yes", "majority", "etcd can store changes"};
  static constexpr StateLook kNoMajority{"no", "nomajority", "etcd cannot store changes"};
  switch (state) {
    case State::kPrimary:
      return kPrimary;
    case State::kReplica:
      return kReplica;
    case State::kDatabaseRuns:
      return kDatabaseRuns;
    case State::kLeader:
      return kLeader;
    case State::kVoter:
      return kVoter;
    case State::kLearner:
      return kLearner;
    case State::kNonMember:
      return kNonMember;
    case State::kStopped:
      return kStopped;
    case State::kFrozen:
      return kFrozen;
    case State::kSeenAlive:
      return kSeenAlive;
    case State::kSeenDisputed:
      return kSeenDisputed;
    case State::kSeenDead:
      return kSeenDead;
    case State::kSeenUnknown:
      return kSeenUnknown;
    case State::kMajority:
      return kMajority;
    case State::kNoMajority:
      return kNoMajority;
  }
  CHECK(false);
}

const MarkLook& look(MarkKind kind) {
  static constexpr MarkLook kFault{"fault",
                                   "M-5 -3L-3 -5L0 -2L3 -5L5 -3L2 0L5 3L3 5L0 2L-3 5L-5 3L-2 0Z",
                                   "fault, caused by the test", 3};
  static constexpr MarkLook kRepair{"repair", "M-4.5 0A4.5 4.5 0 1 0 4.5 0A4.5 4.5 0 1 0 -4.5 0Z",
                                    "fault ends", 1};
  static constexpr MarkLook kOperator{"operator", "M-5 -5H1L6 0L1 5H-5Z", "command of an operator",
                                      4};
  static constexpr MarkLook kDecision{"decision", "M0 -6L6 0L0 6L-6 0Z",
                                      "fluxpg changes the cluster", 4};
  static constexpr MarkLook kRole{"role", "M0 -5L5.5 4.5L-5.5 4.5Z",
                                  "reaction of PostgreSQL or etcd", 2};
  static constexpr MarkLook kViolation{"violation", "M-6 -6H6V6H-6Z", "must never happen", 5};
  switch (kind) {
    case MarkKind::kFault:
      return kFault;
    case MarkKind::kRepair:
      return kRepair;
    case MarkKind::kOperator:
      return kOperator;
    case MarkKind::kDecision:
      return kDecision;
    case MarkKind::kRole:
      return kRole;
    case MarkKind::kViolation:
      return kViolation;
  }
  CHECK(false);
}

const char* style_sheet() {
  return kStyle;
}

}  // namespace fluxpg::timeline
