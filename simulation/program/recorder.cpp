#include "simulation/program/recorder.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "simulation/timeline/fault_text.hpp"

namespace fluxpg::simulation {

namespace {

using timeline::MarkKind;
using timeline::Result;
using timeline::State;

constexpr double kSampleEvery = 0.5;  // seconds
constexpr double kOneFault = 3;  // seconds; if the same fault returns sooner, it is shown as one
constexpr double kOutage = 3;    // seconds; a shorter time without a majority is a normal election
constexpr const char* kFault = "FAULT ";
constexpr const char* kOperator = "OPERATOR types: ";

constexpr const char* kAllEnd = "all faults end";

// Messages of the simulation, and their text on the page.
constexpr std::pair<const char*, const char*> kEvents[] = {
    {"its disk is lost", " loses its disk"},
    {"its etcd volume is lost", " loses its etcd data"},
    {"its disk is an older copy now", " gets an old copy of its disk"},
};

// Faults that conditions() or kEvents already show, and faults that only wait for a later event.
const std::set<std::string> kSeenOtherwise = {"node-starts",
                                              "node-starts-unlisted",
                                              "node-goes-on",
                                              "host-vanishes",
                                              "container-killed",
                                              "daemon-killed",
                                              "daemon-crashes-at-action",
                                              "daemon-crashes-after-persist",
                                              "etcd-killed",
                                              "processes-stopped",
                                              "short-stop",
                                              "slow-process",
                                              "machine-suspended",
                                              "daemon-hangs",
                                              "etcd-hangs",
                                              "disk-lost",
                                              "etcd-volume-lost",
                                              "old-disk-copy",
                                              "postgres-leads",
                                              "host-cut-off",
                                              "group-cut-off",
                                              "minority-cut-off",
                                              "one-link-cut",
                                              "one-way-cut",
                                              "gossip-cut-off",
                                              "gossip-one-way-cut",
                                              "deaf",
                                              "mute",
                                              "chain",
                                              "links-heal",
                                              "partial-quorum-loss",
                                              "partial-constrained",
                                              "row-removed",
                                              "row-appears",
                                              "live-unlisted",
                                              "backend-lost-a-row",
                                              "backend-never-lists",
                                              "vanishes-and-unlisted",
                                              "cut-off-and-unlisted",
                                              "remover-dies-at-decision",
                                              "remover-stops-at-decision",
                                              "remover-crashes-at-call",
                                              "etcd-dies-at-call",
                                              "victim-returns-at-decision",
                                              "victim-returns-and-remover-dies",
                                              "victim-returns-under-a-late-call",
                                              "remover-loses-its-key-under-a-late-call",
                                              "most-away-and-recovered",
                                              "most-disks-lost"};
// Faults that happen at one moment. They "last" only until their repair.
const std::set<std::string> kMomentary = {"address-changes", "clock-jumps-ahead",
                                          "clock-jumps-back", "boot-clock-leaps", "node-leaves"};

std::optional<std::size_t> host_of(const Simulation& sim, const NodeId& node) {
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (sim.host(i).signing->id() == node)
      return i;
  }
  return std::nullopt;
}

// A new member runs on no host yet, but its URL names the node.
std::optional<std::size_t> host_of(const Simulation& sim, const etcd::Member& member) {
  if (const auto host = sim.etcd().host_of(sim.cluster()->id, member.id))
    return host;
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    for (const std::string& url : member.peer_urls) {
      if (url.find(host_name(sim.host(i).signing->id())) != std::string::npos)
        return i;
    }
  }
  return std::nullopt;
}

std::string read_key(const Simulation& sim, const std::string& key) {
  const auto found = sim.cluster()->keys.find(key);
  return found == sim.cluster()->keys.end() ? "" : found->second.value;
}

bool can_speak(const Host& host) {
  return host.there && host.daemon && !host.stopped && !host.daemon_hangs;
}

State postgres_of(const Host& host) {
  if (!host.there || !host.patroni || host.system_id.empty())
    return State::kStopped;
  if (host.stopped)
    return State::kFrozen;
  if (host.postgres_role == supervisor::PostgresRole::kPrimary)
    return State::kPrimary;
  return host.postgres_role == supervisor::PostgresRole::kReplica ? State::kReplica
                                                                  : State::kDatabaseRuns;
}

State etcd_of(const Simulation& sim, std::size_t host) {
  if (!sim.etcd().running(host))
    return can_speak(sim.host(host)) && !sim.is_member(host) ? State::kNonMember : State::kStopped;
  if (sim.host(host).stopped || sim.host(host).etcd_hangs)
    return State::kFrozen;
  if (sim.leader_host() == host)
    return State::kLeader;
  return sim.is_voter(host)    ? State::kVoter
         : sim.is_member(host) ? State::kLearner
                               : State::kNonMember;
}

}  // namespace

void Recorder::attach(Options& options) {
  started_.assign(options.hosts, false);
  out_.lanes.resize(options.hosts);
  postgres_roles_.resize(options.hosts);
  options.told = [this](std::size_t host, const std::string& text) { told(host, text); };
  options.watch = [this](const Simulation& sim) { watch(sim); };
}

void Recorder::told(std::size_t host, const std::string& text) {
  if (text == "the scenario begins")
    begins_anew_ = true;
  const bool is_event = std::any_of(std::begin(kEvents), std::end(kEvents),
                                    [&text](const auto& each) { return text == each.first; });
  if (is_event || text == kAllEnd || text.rfind(kFault, 0) == 0 || text.rfind(kOperator, 0) == 0)
    announced_.emplace_back(host, text);
}

void Recorder::watch(const Simulation& sim) {
  now_ = since_start(sim.now());
  if (std::exchange(begins_anew_, false))
    begin(sim);
  const bool samples = now_ >= next_sample_;
  if (samples || !announced_.empty() || version_ != sim.version()) {
    version_ = sim.version();
    announce(sim);
    look_at_faults(sim);
    look_at_roles(sim);
  }
  if (commits_ != sim.etcd().commits()) {
    commits_ = sim.etcd().commits();
    look_at_members(sim);
  }
  if (!samples)
    return;
  look_at_opinions(sim);
  next_sample_ = now_ + kSampleEvery;
}

// Starts the timeline again, because the time before a scenario is not shown.
void Recorder::begin(const Simulation& sim) {
  began_ = sim.now();
  now_ = next_sample_ = 0;
  faults_.clear();
  out_.marks.clear();
  out_.majority.clear();
  out_.lanes.assign(sim.hosts(), {});
  removals_ = 0;
}

void Recorder::mark(MarkKind kind, std::optional<std::size_t> host, std::string text,
                    std::string detail) {
  out_.marks.push_back({now_, std::nullopt, host, kind, std::move(text), std::move(detail)});
}

void Recorder::announce(const Simulation& sim) {
  for (const auto& [host, text] : std::exchange(announced_, {})) {
    if (text == kAllEnd) {
      end_announced_faults();
    } else if (text.rfind(kFault, 0) == 0) {
      announce_fault(sim, host, text.substr(std::string(kFault).size()));
    } else if (text.rfind(kOperator, 0) == 0) {
      mark(MarkKind::kOperator, host,
           text.substr(std::string(kOperator).size()) + " on " + sim.host(host).name);
    }
    for (const auto& [said, event] : kEvents) {
      if (text == said)
        mark(MarkKind::kFault, host, sim.host(host).name + event);
    }
  }
}

// `line` looks like "slow-disk for 23 s: each write …".
void Recorder::announce_fault(const Simulation& sim, std::size_t host, const std::string& line) {
  const std::string fault = line.substr(0, line.find_first_of(" :"));
  if (kSeenOtherwise.count(fault) > 0)
    return;
  const std::string name = host < sim.hosts() ? sim.host(host).name : "";
  std::string text = timeline::fault_text(
      fault, name.empty() ? std::vector<std::string>{} : std::vector<std::string>{name});
  const std::string by_operator = "operator: ";
  const bool is_command = text.rfind(by_operator, 0) == 0;
  if (is_command)
    text.erase(0, by_operator.size());
  const bool of_host = !name.empty() && text.find(name) != std::string::npos;
  mark(is_command ? MarkKind::kOperator : MarkKind::kFault,
       of_host ? std::optional(host) : std::nullopt, text);
  const std::size_t lasts = line.find(" for ");
  if (lasts == std::string::npos || kMomentary.count(fault) > 0)
    return;
  const auto seconds =
      number_from_decimal(line.substr(lasts + 5, line.find(" s", lasts) - lasts - 5));
  if (seconds && *seconds > 0)
    out_.marks.back().until = now_ + static_cast<double>(*seconds);
}

void Recorder::end_announced_faults() {
  for (timeline::Mark& mark : out_.marks) {
    if (mark.until && *mark.until > now_)
      mark.until = now_;
  }
  mark(MarkKind::kRepair, std::nullopt, "the test ends all faults");
}

void Recorder::look_at_faults(const Simulation& sim) {
  for (std::size_t i = 0; i < sim.hosts(); ++i)
    started_[i] = started_[i] || (sim.host(i).there && sim.host(i).daemon);
  const std::vector<Condition> found = conditions(sim, started_);
  for (Fault& fault : faults_) {
    const auto same = [&fault](const Condition& each) { return each.text == fault.mark.text; };
    if (!fault.open || std::any_of(found.begin(), found.end(), same))
      continue;
    fault.open = false;
    fault.mark.until = now_;
  }
  for (const Condition& condition : found) {
    const auto same = [&](const Fault& fault) {
      return fault.mark.text == condition.text &&
             (fault.open || now_ - *fault.mark.until < kOneFault);
    };
    if (const auto fault = std::find_if(faults_.begin(), faults_.end(), same);
        fault != faults_.end()) {
      fault->open = true;
    } else {
      faults_.push_back({{now_, std::nullopt, condition.host, MarkKind::kFault, condition.text, ""},
                         condition.end,
                         true});
    }
  }
}

void Recorder::look_at_members(const Simulation& sim) {
  const etcd_model::Cluster* cluster = sim.cluster();
  if (cluster == nullptr)
    return;
  const bool is_new = cluster->id != cluster_;
  std::map<MemberId, Seat> seats;
  std::vector<std::string> names;
  for (const etcd::Member& member : cluster->members) {
    const auto host = host_of(sim, member);
    Seat& seat =
        seats[member.id] = {host ? sim.host(*host).name : "an unknown node", host, member.learner};
    names.push_back(seat.name);
    const auto before = seats_.find(member.id);
    if (is_new)
      continue;
    if (before == seats_.end()) {
      mark(MarkKind::kDecision, host,
           seat.name + (seat.learner ? " joins etcd as a learner" : " joins etcd as a voter"));
    } else if (before->second.learner && !seat.learner) {
      mark(MarkKind::kDecision, host, seat.name + " becomes an etcd voter");
    }
  }
  const std::string app = sim.host(0).persistent.app;
  const auto decision = record::record_from_json(read_key(sim, record::record_key(app)));
  for (const auto& [id, seat] : seats_) {
    if (is_new || seats.count(id) > 0)
      continue;
    if (!seat.learner)
      ++removals_;
    if (!decision || decision->change.member != id) {
      mark(MarkKind::kDecision, seat.host, seat.name + " removed from etcd, not by fluxpg");
      continue;
    }
    const auto remover = host_of(sim, decision->remover);
    mark(
        MarkKind::kDecision, seat.host,
        seat.name + " removed from etcd (rule " + std::string(to_text(decision->change.rule)) + ")",
        (remover ? "Decided by " + sim.host(*remover).name + ": " : "") + decision->change.reason);
  }
  if (is_new)
    mark(MarkKind::kDecision, std::nullopt,
         (cluster_ ? "new etcd cluster: " : "etcd cluster created: ") + timeline::listed(names));
  cluster_ = cluster->id;
  seats_ = std::move(seats);
  look_at_decision(sim);
}

// Marks a removal that was decided but did not happen.
void Recorder::look_at_decision(const Simulation& sim) {
  const std::string text = read_key(sim, record::record_key(sim.host(0).persistent.app));
  if (text == decision_)
    return;
  decision_ = text;
  const auto decision = record::record_from_json(text);
  if (!decision || decision->open() || decision->outcome == record::Outcome::kDone ||
      decision->change.kind != record::Kind::kRemove)
    return;
  const auto host = host_of(sim, decision->change.node);
  mark(MarkKind::kDecision, host,
       "removal of " + (host ? sim.host(*host).name : decision->change.name) + " called off",
       decision->detail);
}

void Recorder::look_at_roles(const Simulation& sim) {
  const bool has_cluster = sim.cluster() != nullptr;
  if (has_cluster)
    timeline::observe(out_.majority, now_, sim.writable() ? State::kMajority : State::kNoMajority);
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (!started_[i])
      continue;
    const Host& host = sim.host(i);
    timeline::observe(out_.lanes[i].postgres, now_, postgres_of(host));
    const State etcd = etcd_of(sim, i);
    std::string note;
    if (etcd == State::kStopped && has_cluster)
      note = sim.is_voter(i) ? "stopped, still counted as a voter" : "stopped, not a member";
    timeline::observe(out_.lanes[i].etcd, now_, etcd, note);
    if (host.postgres_role == supervisor::PostgresRole::kPrimary &&
        postgres_roles_[i] != supervisor::PostgresRole::kPrimary && now_ > 0) {
      mark(MarkKind::kRole, i, host.name + " becomes PostgreSQL's primary");
    }
    postgres_roles_[i] = host.postgres_role;
  }
}

void Recorder::look_at_opinions(const Simulation& sim) {
  struct Opinions {
    std::vector<std::string> alive, suspect, dead;
    bool empty() const { return alive.empty() && suspect.empty() && dead.empty(); }
  };
  std::vector<Opinions> present(sim.hosts());
  // About the node's old id, from before it lost its disk.
  std::vector<Opinions> former(sim.hosts());
  std::vector<bool> viewers(sim.hosts());
  for (std::size_t viewer = 0; viewer < sim.hosts(); ++viewer) {
    viewers[viewer] = can_speak(sim.host(viewer));
    if (!viewers[viewer])
      continue;
    const std::string& name = sim.host(viewer).name;
    for (const supervisor::MemberRow& row : sim.snapshot(viewer).members) {
      const auto host = host_of(sim, row.node);
      for (std::size_t i = 0; i < sim.hosts(); ++i) {
        if (i == viewer || (host ? *host != i : sim.host(i).name != row.name))
          continue;
        Opinions& of = host ? present[i] : former[i];
        if (row.gossip == gossip::State::kAlive)
          of.alive.push_back(name);
        if (row.gossip == gossip::State::kSuspect)
          of.suspect.push_back(name);
        if (row.gossip == gossip::State::kDead || row.gossip == gossip::State::kLeft)
          of.dead.push_back(name);
      }
    }
  }
  for (std::size_t i = 0; i < sim.hosts(); ++i) {
    if (!started_[i])
      continue;
    const Opinions& of = present[i].empty() ? former[i] : present[i];
    std::vector<timeline::Span>& seen = out_.lanes[i].seen;
    const bool was_known = !seen.empty() && seen.back().state != State::kSeenUnknown;
    const bool has_viewer = std::count(viewers.begin(), viewers.end(), true) > (viewers[i] ? 1 : 0);
    if (of.empty()) {  // other nodes no longer report a dead node that is not a member
      timeline::observe(seen, now_,
                        was_known && has_viewer ? State::kSeenDead : State::kSeenUnknown);
    } else if (of.suspect.empty() && of.dead.empty()) {
      timeline::observe(seen, now_, State::kSeenAlive);
    } else if (of.suspect.empty() && of.alive.empty()) {
      timeline::observe(seen, now_, State::kSeenDead);
    } else {
      const std::string suspect =
          of.suspect.empty() ? "" : "suspected by " + timeline::listed(of.suspect);
      const std::string dead = of.dead.empty() ? "" : "dead to " + timeline::listed(of.dead);
      timeline::observe(seen, now_, State::kSeenDisputed,
                        suspect + (suspect.empty() || dead.empty() ? "" : ", ") + dead);
    }
  }
}

timeline::Timeline Recorder::finish(const Simulation& sim,
                                    const std::vector<Violation>& violations) {
  next_sample_ = 0;
  watch(sim);
  out_.duration = now_;
  for (std::size_t i = 0; i < sim.hosts(); ++i)
    out_.lanes[i].name = sim.host(i).name, out_.lanes[i].address = sim.host(i).address;
  for (Fault& fault : faults_) {
    if (fault.open)
      fault.mark.until = now_;
    const double end = *fault.mark.until;
    if (!fault.open && end - fault.mark.at >= kOneFault) {
      out_.marks.push_back({end, std::nullopt, fault.mark.lane, MarkKind::kRepair, fault.end, ""});
    }
    out_.marks.push_back(fault.mark);
  }
  double outage = 0;
  bool had_majority = false;
  for (const timeline::Span& span : out_.majority) {
    if (span.state == State::kMajority)
      had_majority = true;
    if (span.state == State::kMajority || !had_majority)
      continue;
    const double lasted = span.to - span.from;
    outage = std::max(outage, lasted);
    if (lasted < kOutage)
      continue;
    out_.marks.push_back({span.from, std::nullopt, std::nullopt, MarkKind::kRole,
                          "etcd loses its majority", "PostgreSQL takes no writes."});
    if (span.to < now_)
      out_.marks.push_back(
          {span.to, std::nullopt, std::nullopt, MarkKind::kRole, "etcd has a majority again", ""});
  }
  for (const Violation& each : violations) {
    out_.violations.push_back(each.invariant + ": " + each.what);
    out_.marks.push_back({since_start(each.at), std::nullopt, std::nullopt, MarkKind::kViolation,
                          "violation of " + each.invariant, each.what});
  }
  std::size_t working = 0;
  for (std::size_t i = 0; i < sim.hosts(); ++i)
    working += sim.is_voter(i) && sim.works(i) ? 1U : 0U;
  const auto faults =
      std::count_if(out_.marks.begin(), out_.marks.end(),
                    [](const timeline::Mark& each) { return each.kind == MarkKind::kFault; });
  out_.results = {
      {"faults", std::to_string(faults), Result::Tone::kNeutral},
      {"voters removed from etcd", std::to_string(removals_), Result::Tone::kNeutral},
      {"longest time without etcd majority", std::to_string(std::llround(outage)) + " s",
       Result::Tone::kNeutral},
      {"voters work at the end", std::to_string(working) + " of " + std::to_string(sim.voters()),
       working == sim.voters() && working > 0 ? Result::Tone::kGood : Result::Tone::kNeutral}};
  return std::move(out_);
}

}  // namespace fluxpg::simulation
