// Why no cluster may be created, why a node refuses a plan, and what a bootstrap waits for.
// supervisor/core/report/bootstrap.cpp has the sentences.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "supervisor/core/interface/reasons/first_database.hpp"
#include "supervisor/core/interface/reasons/survival.hpp"

namespace fluxpg::supervisor {

struct NodeAt {
  std::string name;
  std::string address;
};

namespace doubt {

// The list may lack a node.
struct UnresolvedName {
  std::string name;
};
struct NoAddresses {};  // of NODES
struct ShortList {
  std::size_t wanted = 0;
  std::size_t known = 0;
};
struct ClusterMayCall {};
struct UnknownInstances {};
struct NoGoodAnswer {};
struct TooFewAnswers {
  std::size_t wanted = 0;
  std::size_t known = 0;
};

// A node may hold a cluster.
struct OwnDiskIsUnread {};
struct KnowsCluster {
  NodeAt node;
  bool is_alive = false;
};
struct MayHaveEtcdData {
  std::string address;
};
struct ListedAndSilent {
  std::string address;
};
struct NoMajorityHere {
  std::size_t here = 0;
  std::size_t counted = 0;
};

// It is not clear which database the cluster gets.
struct UnknownCopy {
  NodeAt node;
};
struct SeveralDatabases {
  std::map<std::string, std::vector<NodeAt>> holders;  // by the system identifier
};
struct NoDatabase {
  DatabaseWait wait;
};
struct UnlistedMayCall {
  Duration left{};
};

// A copy that is left may be older than that of a lost node.
struct BetterCopyMayReturn {
  SurvivalWait wait;
};

struct IsTwin {};

}  // namespace doubt

using Doubt = std::variant<doubt::UnresolvedName, doubt::NoAddresses, doubt::ShortList,
                           doubt::ClusterMayCall, doubt::UnknownInstances, doubt::NoGoodAnswer,
                           doubt::TooFewAnswers, doubt::OwnDiskIsUnread, doubt::KnowsCluster,
                           doubt::MayHaveEtcdData, doubt::ListedAndSilent, doubt::NoMajorityHere,
                           doubt::UnknownCopy, doubt::SeveralDatabases, doubt::NoDatabase,
                           doubt::UnlistedMayCall, doubt::BetterCopyMayReturn, doubt::IsTwin>;

namespace plan_refusal {

struct HoldsData {};
struct HasDoubt {
  Doubt doubt;
};
struct KnowsOtherCopy {
  std::string holder;
  std::string system_id;
};
struct KnowsNoCopy {
  std::string system_id;  // of the plan
};
struct HasGivenItUp {};
struct HasPromised {
  std::uint64_t round = 0;
};
struct CountsMore {
  std::uint32_t own = 0;
  std::uint32_t of_plan = 0;
};
struct EarlierPlanRuns {};

}  // namespace plan_refusal

using PlanRefusal =
    std::variant<plan_refusal::HoldsData, plan_refusal::HasDoubt, plan_refusal::KnowsOtherCopy,
                 plan_refusal::KnowsNoCopy, plan_refusal::HasGivenItUp, plan_refusal::HasPromised,
                 plan_refusal::CountsMore, plan_refusal::EarlierPlanRuns>;

// Who proposes before this node does.
struct EarlierProposer {
  enum class Kind : std::uint8_t {
    kHasFurthestCopy,
    kIsNotSurplus,
    kHasLowerId
  };
  Kind kind = Kind::kHasLowerId;
  std::string name = {};  // for kHasFurthestCopy
};

// What the plan that this node has promised waits for.
struct RoundWait {
  enum class Kind : std::uint8_t {
    kPromises,
    kStart,
    kCommit,
    kEtcdToStop
  };
  Kind kind = Kind::kStart;
  std::size_t promises = 0;  // so far; for kPromises
};

}  // namespace fluxpg::supervisor
