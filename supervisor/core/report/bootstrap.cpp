#include "supervisor/core/report/bootstrap.hpp"

#include <format>

#include "base/check.hpp"
#include "base/day.hpp"
#include "supervisor/core/report/survival.hpp"

namespace fluxpg::report {

namespace {

namespace database_wait = supervisor::database_wait;

constexpr const char* kStartAnew =
    "To start with a new database instead, run `fluxpgctl found --new-database` on one node";

struct Sentences {
  std::string awaited;
  std::string why = {};
};

Sentences of_earlier_database(const std::string& sign) {
  return {"a node with the app's database, or an operator",
          sign + ", so an empty database could replace a lost one. If a node with the data " +
              "returns, the others clone it. " + kStartAnew};
}

struct DatabaseWords {
  Sentences operator()(const database_wait::NoLookYet&) const {
    return {"a look at the backup repository"};
  }
  Sentences operator()(const database_wait::RepositoryIsUnknown& it) const {
    return {"the backup repository, which may have the database",
            "the backup repository may have it, but cannot be used: " + it.why +
                ". The nodes keep trying. " + kStartAnew};
  }
  Sentences operator()(const database_wait::NoBackup& it) const {
    return of_earlier_database(it.why);
  }
  Sentences operator()(const database_wait::WriterMayLive& it) const {
    return {"another " + whole_seconds(it.left) +
            " without a sign of the cluster that has made the backups, and then restores them"};
  }
  Sentences operator()(const database_wait::WriterLives& it) const {
    return {
        "another " + whole_seconds(it.left) + " without a sign of the cluster that has the data",
        std::string("a cluster that these nodes do not reach has just written to the backup ") +
            "repository. They restore its backups when it has been silent for ten minutes. " +
            "If that is another app, give this one another BACKUP_PATH. " + kStartAnew};
  }
  Sentences operator()(const database_wait::NoHistoryYet&) const {
    return {"the Flux API to tell whether the app is new, or `fluxpgctl found --new-database`"};
  }
  Sentences operator()(const database_wait::AppIsOld& it) const {
    return of_earlier_database("the app was registered on " + day_text(it.registered));
  }
  Sentences operator()(const database_wait::LastDayIsOver& it) const {
    return of_earlier_database("the day of NEW_DATABASE_UNTIL=" + day_text(it.until - seconds(1)) +
                               " is over");
  }
  Sentences operator()(const database_wait::HasMetDatabase&) const {
    return of_earlier_database("this node has met a cluster of this app that had one");
  }
  Sentences operator()(const database_wait::DatabaseIsExpected& it) const {
    return {"a node with the database of EXPECTED_POSTGRES_SYSTEM_ID",
            "EXPECTED_POSTGRES_SYSTEM_ID=" + it.system_id +
                " forbids a new one. If the data is lost, remove that variable"};
  }
  Sentences operator()(const database_wait::SecretIsPublic& it) const {
    return {"secrets that are not public",
            "everybody can read the value of " + it.variable +
                " in the Flux API. Turn on the app's option Enterprise, and set new secrets in " +
                "the same step. For data that may be public, set ACCEPT_PUBLIC_SECRETS=true"};
  }
  Sentences operator()(const database_wait::NoVolume&) const {
    return {"a volume for the database",
            "the next change of the app would delete it. Correct containerData"};
  }
};

namespace doubt = supervisor::doubt;
namespace plan_refusal = supervisor::plan_refusal;

constexpr const char* kBootstrapping = "bootstrapping a cluster";

std::string with_address(const supervisor::NodeAt& node) {
  return node.name + " (" + node.address + ")";
}

std::string who_holds(const std::string& system_id,
                      const std::vector<supervisor::NodeAt>& holders) {
  std::vector<std::string> names;
  names.reserve(holders.size());
  for (const supervisor::NodeAt& holder : holders)
    names.push_back(with_address(holder));
  return supervisor::enumerated(names) + (names.size() == 1 ? " holds " : " hold ") + system_id;
}

// Each continues "waits for".
struct DoubtWords {
  std::string operator()(const doubt::UnresolvedName& it) const {
    return it.name +
           " to resolve, or to be removed from NODES: it may hold the only copy of the data";
  }
  std::string operator()(const doubt::NoAddresses&) const { return "the addresses of NODES"; }
  std::string operator()(const doubt::ShortList& it) const {
    return std::to_string(it.wanted) + " nodes, but NODES leads to " + std::to_string(it.known) +
           ": start the others, or correct NODES or EXPECTED_NODES";
  }
  std::string operator()(const doubt::ClusterMayCall&) const {
    return "a few seconds, in which an existing cluster can reach this node";
  }
  std::string operator()(const doubt::UnknownInstances&) const {
    return "the number of instances: the Flux API has not told it and EXPECTED_NODES is not set";
  }
  std::string operator()(const doubt::NoGoodAnswer&) const {
    return "a good answer of the Flux API, because it tells which other nodes exist";
  }
  std::string operator()(const doubt::TooFewAnswers& it) const {
    return "more answers of the Flux API: " + std::to_string(it.known) + " of " +
           std::to_string(it.wanted) + " nodes are known, and one answer may lack a row";
  }
  std::string operator()(const doubt::OwnDiskIsUnread&) const {
    return "a look at this node's own disk";
  }
  std::string operator()(const doubt::KnowsCluster& it) const {
    const std::string way_out = ". If it is gone for good, run `fluxpgctl found --without " +
                                it.node.address + "` on each node";
    return it.node.name + " knows a cluster: it is joined instead" + (it.is_alive ? "" : way_out);
  }
  std::string operator()(const doubt::MayHaveEtcdData& it) const {
    return it.address + " does not say that it holds no etcd data";
  }
  std::string operator()(const doubt::ListedAndSilent& it) const {
    return it.address + " is listed and silent: it may hold the only copy of the data";
  }
  std::string operator()(const doubt::NoMajorityHere& it) const {
    return std::format("{} of {} nodes are here, more than half are needed", it.here, it.counted);
  }
  std::string operator()(const doubt::UnknownCopy& it) const {
    return with_address(it.node) +
           " to say how far its PostgreSQL data goes: it cannot be read, or PostgreSQL runs";
  }
  std::string operator()(const doubt::SeveralDatabases& it) const {
    std::string text;
    for (const auto& [system_id, holders] : it.holders)
      text += (text.empty() ? "" : ", ") + who_holds(system_id, holders);
    return "one database: " + text +
           "; which is to be kept only you can say: `fluxpgctl found --without ADDRESS` for the "
           "other";
  }
  std::string operator()(const doubt::NoDatabase& it) const { return awaited(it.wait); }
  std::string operator()(const doubt::UnlistedMayCall& it) const {
    return "another " + whole_seconds(it.left) +
           ", in which older nodes that Flux no longer lists can call";
  }
  std::string operator()(const doubt::BetterCopyMayReturn& it) const { return awaited(it.wait); }
  std::string operator()(const doubt::IsTwin&) const { return "an address of its own"; }
};

struct RefusalWords {
  std::string operator()(const plan_refusal::HoldsData&) const { return "it holds data"; }
  std::string operator()(const plan_refusal::HasDoubt& it) const {
    return "it waits for " + std::visit(DoubtWords{}, it.doubt);
  }
  std::string operator()(const plan_refusal::KnowsOtherCopy& it) const {
    return it.holder + " holds database " + it.system_id +
           ", and the plan names another, or a copy that is not as this node finds it";
  }
  std::string operator()(const plan_refusal::KnowsNoCopy& it) const {
    return "it knows of no PostgreSQL data, and the plan keeps database " + it.system_id;
  }
  std::string operator()(const plan_refusal::HasGivenItUp&) const {
    return "it has given that plan up, with its etcd's data";
  }
  std::string operator()(const plan_refusal::HasPromised& it) const {
    return "it has promised round " + std::to_string(it.round);
  }
  std::string operator()(const plan_refusal::CountsMore& it) const {
    return std::format("it counts {} nodes, the plan only {}", it.own, it.of_plan);
  }
  std::string operator()(const plan_refusal::EarlierPlanRuns&) const {
    return "the etcd of its earlier plan has not been given up yet";
  }
};

}  // namespace

std::string awaited(const supervisor::DatabaseWait& wait) {
  return std::visit(DatabaseWords{}, wait).awaited;
}

std::string why_no_database(const supervisor::DatabaseWait& wait) {
  const std::string why = std::visit(DatabaseWords{}, wait).why;
  return why.empty() ? "" : "there is no database, and none is made, because " + why;
}

std::vector<supervisor::Activity> activities_of(const std::vector<supervisor::Doubt>& doubts) {
  std::vector<supervisor::Activity> activities;
  activities.reserve(doubts.size());
  for (const supervisor::Doubt& each : doubts)
    activities.push_back({kBootstrapping, std::visit(DoubtWords{}, each)});
  return activities;
}

supervisor::Activity activity_of(const supervisor::EarlierProposer& proposer) {
  using Kind = supervisor::EarlierProposer::Kind;
  switch (proposer.kind) {
    case Kind::kHasFurthestCopy:
      return {kBootstrapping,
              "a proposal of " + proposer.name + ", whose copy of the database goes furthest"};
    case Kind::kIsNotSurplus:
      return {kBootstrapping, "a proposal of a node that is not surplus"};
    case Kind::kHasLowerId:
      return {kBootstrapping, "a proposal of a node with a lower id"};
  }
  CHECK(false);
}

supervisor::Activity activity_of(const verdict::FoundingPlan& plan,
                                 const supervisor::RoundWait& wait) {
  using Kind = supervisor::RoundWait::Kind;
  const std::string round = "bootstrap round " + std::to_string(plan.round);
  const auto founding = [&round](std::string waits_for) {
    return supervisor::Activity{
        round, std::move(waits_for), {}, supervisor::Activity::Kind::kFounding};
  };
  switch (wait.kind) {
    case Kind::kPromises:
      return founding(std::format(
          "{} promises; all nodes that could found one must give theirs, more than half of {}",
          wait.promises, plan.counted));
    case Kind::kStart:
      return founding("its proposer to start it");
    case Kind::kCommit:
      return founding("its etcd to commit the bootstrap");
    case Kind::kEtcdToStop:
      return {"abandoning " + round, "its etcd to stop"};
  }
  CHECK(false);
}

std::string words(const supervisor::PlanRefusal& refusal) {
  return std::visit(RefusalWords{}, refusal);
}

}  // namespace fluxpg::report
