#include "supervisor/core/interface/node_state.hpp"

#include <array>

namespace fluxpg::supervisor {

const char* to_text(const LifeCycle& life) {
  static constexpr std::array<const char*, std::variant_size_v<LifeCycle>> kNames{
      "unattached", "promised", "bootstrapping", "abandoning",
      "member",     "evicted",  "restoring",     "restored"};
  return kNames[life.index()];
}

const ClusterMemory* NodeState::memory() const {
  if (const auto* member = as<life::Member>())
    return &member->memory;
  if (const auto* evicted = as<life::Evicted>())
    return &evicted->memory;
  if (const auto* restoring = as<life::Restoring>())
    return &restoring->before.memory;
  return nullptr;
}

ClusterId NodeState::cluster() const {
  return memory() == nullptr ? ClusterId{} : memory()->cluster;
}

MemberId NodeState::member() const {
  if (const auto* restoring = as<life::Restoring>())
    return restoring->before.id;
  return is<life::Member>() ? as<life::Member>()->id : MemberId{};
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
  const auto* restoring = as<life::Restoring>();
  const life::Member* member = restoring == nullptr ? as<life::Member>() : &restoring->before;
  return member == nullptr || !member->plan ? nullptr : &*member->plan;
}

const RestoreOrder* NodeState::restore_order() const {
  if (const auto* restoring = as<life::Restoring>())
    return &restoring->order;
  return is<life::Restored>() ? &as<life::Restored>()->order : nullptr;
}

}  // namespace fluxpg::supervisor
