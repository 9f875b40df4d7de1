// Why a cluster that has lost nodes does not go on yet. supervisor/core/report/survival.cpp has the
// sentences.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "base/time.hpp"

namespace fluxpg::supervisor {

namespace survival_wait {

// Only an operator ends these two.
struct TurnedOff {
  enum class By : std::uint8_t {
    kVariable,
    kShadowMode,
    kPause,
    kLeave
  } by = By::kVariable;
};
struct DatabaseIsLost {};

struct OlderRelease {
  std::string name;
};
// It is silent, and not gone.
struct NodeMayReturn {
  std::string name;
};
struct LongWait {
  Duration left{};
};
struct OtherCluster {
  std::string name;
};
struct CopyIsUnread {
  std::string name;
};
struct AnotherGoesFirst {
  std::string name;
};
struct LookAtBackups {
  std::string error = {};  // of the last look
};
struct ClaimMayBeRenewed {
  Duration left{};
};
struct EmptyNode {};  // for the restore
struct List {};
struct Majority {};  // its nodes answer

}  // namespace survival_wait

using SurvivalWait =
    std::variant<survival_wait::TurnedOff, survival_wait::DatabaseIsLost,
                 survival_wait::OlderRelease, survival_wait::NodeMayReturn, survival_wait::LongWait,
                 survival_wait::OtherCluster, survival_wait::CopyIsUnread,
                 survival_wait::AnotherGoesFirst, survival_wait::LookAtBackups,
                 survival_wait::ClaimMayBeRenewed, survival_wait::EmptyNode, survival_wait::List,
                 survival_wait::Majority>;

inline bool needs_operator(const SurvivalWait& wait) {
  return std::holds_alternative<survival_wait::TurnedOff>(wait) ||
         std::holds_alternative<survival_wait::DatabaseIsLost>(wait);
}

}  // namespace fluxpg::supervisor
