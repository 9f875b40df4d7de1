#include "supervisor/core/interface/node_state.hpp"

#include <array>

namespace fluxpg::supervisor {

const char* to_text(const LifeCycle& life) {
  static constexpr std::array<const char*, std::variant_size_v<LifeCycle>> kNames{
      "unattached", "promised", "bootstrapping", "abandoning",
      "member",     "evicted",  "restoring",     "restored"};
  return kNames[life.index()];
}

const life::Member* NodeState::membership() const {
  return is<life::Restoring>() ? &as<life::Restoring>()->before : as<life::Member>();
}

const ClusterMemory* NodeState::memory() const {
  if (const auto* evicted = as<life::Evicted>())
    return &evicted->memory;
  return membership() == nullptr ? nullptr : &membership()->memory;
}

ClusterId NodeState::cluster() const {
  return memory() == nullptr ? ClusterId{} : memory()->cluster;
}

MemberId NodeState::member() const {
  return membership() == nullptr ? MemberId{} : membership()->id;
}

const std::vector<KnownVoter>& NodeState::voters() const {
  static const std::vector<KnownVoter> kNone;
  return memory() == nullptr ? kNone : memory()->voters;
}

const std::vector<KnownLearner>& NodeState::learners() const {
  static const std::vector<KnownLearner> kNone;
  return memory() == nullptr ? kNone : memory()->learners;
}

const verdict::FoundingPlan* NodeState::plan() const {
  if (const auto* promised = as<life::Promised>())
    return &promised->plan;
  if (const auto* bootstrapping = as<life::Bootstrapping>())
    return &bootstrapping->plan;
  if (const auto* abandoning = as<life::Abandoning>())
    return &abandoning->plan;
  const life::Member* member = membership();
  return member == nullptr || !member->plan ? nullptr : &*member->plan;
}

const RestoreOrder* NodeState::restore_order() const {
  if (const auto* restoring = as<life::Restoring>())
    return &restoring->order;
  return is<life::Restored>() ? &as<life::Restored>()->order : nullptr;
}

}  // namespace fluxpg::supervisor
