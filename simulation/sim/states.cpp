#include "simulation/sim/states.hpp"

#include <algorithm>

#include "base/check.hpp"

namespace fluxpg::simulation {

namespace {

struct Phrase {
  const char* begins;  // the reason of a vote
  const char* state;
};

constexpr Phrase kReasons[] = {
    {"its etcd answered me", "veto: its etcd answered"},
    {"its daemon signed", "veto: its daemon vouched for its etcd"},
    {"just resumed", "abstention: just resumed"},
    {"my own timers", "abstention: late timers"},
    {"my clock jumped", "abstention: clock jumped"},
    {"my own etcd does not answer", "abstention: own etcd silent"},
    {"my own etcd shows other voters", "abstention: another electorate"},
    {"its daemon answers, but has not confirmed", "abstention: its daemon answers"},
    {"it is me, and my own etcd", "abstention: the victim itself"},
    {"its daemon answers, but its etcd has been silent", "dead by consent of a silent etcd"},
    {"neither its etcd nor its daemon", "dead by evidence"},
    {"it announced that it leaves for good", "agreed to a leave"},
    {"I leave: it leaves", "consented to its removal"},
    {"I do not leave", "veto: it stays"},
};

}  // namespace

const std::vector<StateText>& state_kinds() {
  static const std::vector<StateText> kStates = {
      {"founding proposed", "a bootstrap plan was proposed"},
      {"founding", "a cluster was created"},
      {"join", "a node was added as a learner"},
      {"promotion", "a learner became a voter"},
      {"dead by evidence", "a voter got no sign of life after the ballot arrived, and voted dead"},
      {"dead by consent of a silent etcd",
       "a voter voted dead because a daemon had not confirmed its etcd for ten minutes", true},
      {"veto: its etcd answered", "the member's etcd answered a voter"},
      {"veto: its daemon vouched for its etcd", "the member's daemon signed that its etcd answers"},
      {"abstention: own etcd silent", "the voter's own etcd did not answer"},
      {"abstention: another electorate", "the voter's own etcd shows other voters than the ballot"},
      {"abstention: its daemon answers",
       "the member's daemon answers, but does not confirm its etcd yet"},
      {"abstention: the victim itself",
       "the member under ballot was asked, and its etcd does not answer"},
      {"abstention: just resumed", "the voter was suspended"},
      {"abstention: late timers", "the voter's timers were late"},
      {"abstention: clock jumped", "the voter's wall clock jumped"},
      {"verdict", "a majority voted dead, and the decision record has the votes"},
      {"decided", "a membership change was written as the open decision"},
      {"closed as done", "a decision was carried out"},
      {"refuted", "the member answered before the call"},
      {"void", "a decision without effect was closed after a waiting time"},
      {"refused", "etcd refused an addition or promotion for good"},
      {"agreed to a leave", "a voter agreed that another one may leave", true},
      {"consented to its removal", "the leaving node signed its consent to this ballot", true},
      {"veto: it stays", "the leaving node has cancelled its leave", true},
      {"leave", "the removal of a leaving node was written as the open decision", true},
      {"resumed decision", "a decision was closed by another remover than the one that opened it"},
      {"remover elected", "a node became the remover"},
      {"takeover", "another node than the last one became the remover"},
      {"eviction", "a voter was removed"},
      {"call without a clear answer", "the remover had to check the member list"},
      {"call refused by etcd", "by its own checks, before it was proposed"},
      {"lost a compare-and-swap", "the record or the key had changed, so nothing was written",
       true},
      {"remover key given up",
       "a remover released its key, because it was no longer allowed to keep it"},
      {"remover key lost", "the remover's lease expired, or another node has the key", true},
  };
  return kStates;
}

void States::reach(const std::string& name) {
  CHECK(std::any_of(state_kinds().begin(), state_kinds().end(),
                    [&name](const StateText& state) { return name == state.name; }));
  ++reached_[name];
}

void States::voted(const verdict::Vote& vote) {
  for (const Phrase& phrase : kReasons) {
    if (vote.reason.rfind(phrase.begins, 0) != 0)
      continue;
    if (votes_.insert({vote.ballot, vote.voter}).second)
      reach(phrase.state);
    return;
  }
}

void States::closed(record::Outcome outcome) {
  reach(outcome == record::Outcome::kDone ? "closed as done" : to_text(outcome));
}

void States::said(std::size_t host, supervisor::Say::Event event) {
  using Event = supervisor::Say::Event;
  switch (event) {
    case Event::kRemovalDecided:
    case Event::kAdditionDecided:
    case Event::kPromotionDecided:
      return reach("decided");
    case Event::kCallRefused:
      return reach("call refused by etcd");
    case Event::kCallUnclear:
      return reach("call without a clear answer");
    case Event::kSwapLost:
      return reach("lost a compare-and-swap");
    case Event::kRemoverElected:
      reach("remover elected");
      if (remover_ && *remover_ != host)
        reach("takeover");
      remover_ = host;
      return;
    case Event::kRemoverKeyGivenUp:
      return reach("remover key given up");
    case Event::kRemoverKeyLost:
      return reach("remover key lost");
    case Event::kFoundingProposed:
      return reach("founding proposed");
    case Event::kNone:
    case Event::kRemovalCalled:
    case Event::kAdditionCalled:
    case Event::kPromotionCalled:
    case Event::kClosedAsDone:
    case Event::kClosedAsRefuted:
    case Event::kClosedAsVoid:
    case Event::kFoundingPromised:
      return;
  }
}

}  // namespace fluxpg::simulation
