#include "simulation/harness/timeline_recorder.hpp"

#include <algorithm>
#include <fstream>

#include "simulation/timeline/fault_text.hpp"

namespace fluxpg::harness {

namespace {

using timeline::MarkKind;
using timeline::State;

State postgres_state(const NodeView& view) {
  if (!view.container || !view.postgres_runs)
    return State::kStopped;
  if (!view.postgres || !view.postgres->running)
    return view.frozen ? State::kFrozen : State::kDatabaseRuns;
  return view.postgres->role == "primary" ? State::kPrimary : State::kReplica;
}

State etcd_state(const NodeView& view, const std::optional<EtcdAnswer>& cluster) {
  if (!view.container || !view.etcd_runs)
    return State::kStopped;
  if (!view.etcd && view.frozen)
    return State::kFrozen;
  if (view.etcd && view.etcd->leader != 0 && view.etcd->leader == view.etcd->self)
    return State::kLeader;
  const EtcdMember* const member =
      cluster && view.identity ? cluster->find(view.identity->second) : nullptr;
  if (member == nullptr)
    return State::kNonMember;
  return member->learner ? State::kLearner : State::kVoter;
}

// The comment at the start of a scenario file.
std::string story_of(const std::string& file) {
  std::ifstream in(file);
  std::string story;
  for (std::string line; std::getline(in, line) && line.rfind("# ", 0) == 0;)
    story += (story.empty() ? "" : " ") + line.substr(2);
  return story;
}

std::string in_words(const Decision& decision, const std::string& name) {
  const std::string who = name.empty() ? "member " + decision.member : name;
  if (decision.kind == "remove")
    return who + " removed from etcd (rule " + decision.rule + ")";
  if (decision.kind == "promote")
    return who + " becomes an etcd voter";
  return "a learner is added to etcd";
}

}  // namespace

TimelineRecorder::TimelineRecorder(const Machines& machines, const Observer& observer,
                                   const Writers& writers)
    : machines_(machines), observer_(observer), writers_(writers) {
  for (const Machine& machine : machines)
    timeline_.lanes.push_back({machine.name, machine.address(), {}, {}, {}});
}

void TimelineRecorder::look(Duration now) {
  const double at = to_seconds(now);
  const auto cluster = observer_.cluster();
  for (std::size_t node = 0; node < machines_.size(); ++node)
    look_at(node, at, cluster);
  timeline::observe(timeline_.majority, at,
                    observer_.writable() ? State::kMajority : State::kNoMajority);
  look_at_decisions(at, cluster);
  const auto primary = writers_.primary();
  if (primary && primary != primary_) {
    if (!first_)
      timeline_.marks.push_back(
          {at, {}, *primary, MarkKind::kRole, machines_[*primary].name + " accepts writes", ""});
    primary_ = primary;
  }
  first_ = false;
}

void TimelineRecorder::look_at(std::size_t node, double at,
                               const std::optional<EtcdAnswer>& cluster) {
  const NodeView view = observer_.view(node);
  timeline::observe(timeline_.lanes[node].postgres, at, postgres_state(view));
  timeline::observe(timeline_.lanes[node].etcd, at, etcd_state(view, cluster));
  if (const auto seen = seen_by_others(node))
    timeline::observe(timeline_.lanes[node].seen, at, *seen);
}

std::optional<timeline::State> TimelineRecorder::seen_by_others(std::size_t node) const {
  std::set<std::string> opinions;
  for (std::size_t other = 0; other < machines_.size(); ++other) {
    const auto says = other == node ? std::nullopt : observer_.view(other).says;
    if (!says)
      continue;
    if (const auto found = says->gossip.find(machines_[node].address());
        found != says->gossip.end())
      opinions.insert(found->second);
  }
  if (opinions.empty())
    return std::nullopt;
  if (opinions.size() > 1 || opinions.count("suspect") > 0)
    return State::kSeenDisputed;
  return opinions.count("alive") > 0 ? State::kSeenAlive : State::kSeenDead;
}

// Ignores decisions from before the scenario.
void TimelineRecorder::look_at_decisions(double at, const std::optional<EtcdAnswer>& cluster) {
  if (!cluster)
    return;
  for (const Decision& decision : cluster->history) {
    if (!told_.insert(decision.epoch).second || first_ || decision.outcome != "done")
      continue;
    std::optional<std::size_t> lane;
    for (std::size_t node = 0; node < machines_.size(); ++node) {
      const auto identity = observer_.view(node).identity;
      if (identity && hex(identity->second) == decision.member)
        lane = node;
    }
    timeline_.marks.push_back({at,
                               {},
                               lane,
                               MarkKind::kDecision,
                               in_words(decision, lane ? machines_[*lane].name : ""),
                               ""});
  }
}

void TimelineRecorder::add_violation(Duration now, const std::string& what) {
  timeline_.marks.push_back(
      {to_seconds(now), {}, {}, MarkKind::kViolation, "an expectation failed", what});
}

void TimelineRecorder::add_faults(const Result& result) {
  const auto names = [this](const std::vector<std::size_t>& nodes) {
    std::vector<std::string> all;
    for (const std::size_t node : nodes)
      all.push_back(machines_[node].name);
    return all;
  };
  for (const FaultRecord& fault : result.faults) {
    const auto lane = fault.on.size() == 1 ? std::optional(fault.on.front()) : std::nullopt;
    const auto until = fault.ended ? std::optional(to_seconds(*fault.ended)) : std::nullopt;
    timeline_.marks.push_back({to_seconds(fault.at), until, lane, MarkKind::kFault,
                               timeline::fault_text(fault.name, names(fault.on), names(fault.to)),
                               ""});
  }
}

void TimelineRecorder::add_writes(SteadyTime began, Duration lasted) {
  const auto seconds_long = static_cast<std::size_t>(to_seconds(lasted)) + 1;
  for (std::size_t second = 0; second < seconds_long; ++second)
    timeline_.writes.push_back({static_cast<double>(second), 0, 0});
  const auto second_of = [&](SteadyTime at) {
    return at < began ? seconds_long : static_cast<std::size_t>(to_seconds(at - began));
  };
  for (const Acknowledged& row : writers_.acknowledged()) {
    if (const std::size_t second = second_of(row.at); second < seconds_long)
      ++timeline_.writes[second].acknowledged;
  }
  for (const SteadyTime at : writers_.unanswered()) {
    if (const std::size_t second = second_of(at); second < seconds_long)
      ++timeline_.writes[second].failed;
  }
}

timeline::Timeline TimelineRecorder::finish(const Result& result, SteadyTime began,
                                            Duration lasted) {
  using Tone = timeline::Result::Tone;
  timeline_.title = result.scenario;
  std::replace(timeline_.title.begin(), timeline_.title.end(), '-', ' ');
  timeline_.story = story_of(result.file);
  timeline_.duration = to_seconds(lasted);
  add_faults(result);
  add_writes(began, lasted);
  timeline_.results = {
      {"writes acknowledged", std::to_string(result.acknowledged), Tone::kNeutral},
      {"acknowledged writes lost", result.lost ? std::to_string(*result.lost) : "not checked",
       result.lost == 0U ? Tone::kGood : Tone::kBad},
      {"longest time without a write", in_seconds(result.write_outage), Tone::kNeutral},
      {"the same through port 5433", in_seconds(result.application_outage), Tone::kNeutral}};
  for (const FailoverParts& parts : result.failovers) {
    double sum = 0;
    for (const auto& part : parts)
      sum += part.second;
    timeline_.results.push_back({"failover: " + to_text(parts),
                                 in_seconds(milliseconds(static_cast<int>(sum * 1000))),
                                 Tone::kNeutral});
  }
  timeline_.violations = result.violations;
  timeline_.footer = "fluxpg-harness run " + result.file;
  return timeline_;
}

}  // namespace fluxpg::harness
