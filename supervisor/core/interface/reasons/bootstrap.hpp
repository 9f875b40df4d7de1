// Why no cluster or no database may be created, why a node refuses a plan, and what a bootstrap
// waits for. supervisor/core/report/bootstrap.cpp has the sentences.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "supervisor/core/interface/reasons/survival.hpp"

namespace fluxpg::supervisor {

// Why nodes without data neither restore nor create a database.
namespace database_wait {

// The repository may have the database.
struct NoLookYet {};
struct RepositoryIsUnknown {
  std::string why;
};
struct NoBackup {
  std::string why;
};
struct WriterMayLive {
  Duration left{};
};
struct WriterLives {
  Duration left{};
};

// The app may have had a database.
struct NoHistoryYet {};
struct AppIsOld {
  WallPoint registered;
};
struct LastDayIsOver {
  WallPoint until;
};
struct HasMetDatabase {};

// Only a change of the app ends these.
struct DatabaseIsExpected {
  std::string system_id;
};
struct SecretIsPublic {
  std::string variable;
};
struct NoVolume {};

}  // namespace database_wait

using DatabaseWait =
    std::variant<database_wait::NoLookYet, database_wait::RepositoryIsUnknown,
                 database_wait::NoBackup, database_wait::WriterMayLive, database_wait::WriterLives,
                 database_wait::NoHistoryYet, database_wait::AppIsOld, database_wait::LastDayIsOver,
                 database_wait::HasMetDatabase, database_wait::DatabaseIsExpected,
                 database_wait::SecretIsPublic, database_wait::NoVolume>;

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
