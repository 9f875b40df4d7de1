#include "supervisor/core/report/survival.hpp"

#include "base/day.hpp"
#include "base/names.hpp"

namespace fluxpg::report {

namespace {

namespace survival_wait = supervisor::survival_wait;

struct SurvivalWords {
  std::string operator()(const survival_wait::TurnedOff& it) const {
    return std::string("an operator, because ") +
           name_of(it.by, {"RECOVERY=manual is set", "EVICTIONS=shadow is set",
                           "evictions or Patroni are paused", "this node leaves or stops"});
  }
  std::string operator()(const survival_wait::DatabaseIsLost&) const {
    return "an operator, because the database is lost: no node has a copy, and there is no backup";
  }
  std::string operator()(const survival_wait::OlderRelease& it) const {
    return "the update of " + it.name + ", which runs an older release";
  }
  std::string operator()(const survival_wait::NodeMayReturn& it) const {
    return it.name + " to return, or to be gone for good";
  }
  std::string operator()(const survival_wait::LongWait& it) const {
    return "another " + whole_seconds(it.left) + ", in which a lost node may return";
  }
  std::string operator()(const survival_wait::OtherCluster& it) const {
    return it.name + ", whose cluster may have the newer data";
  }
  std::string operator()(const survival_wait::CopyIsUnread& it) const {
    return it.name + " to tell where its copy ends";
  }
  std::string operator()(const survival_wait::AnotherGoesFirst& it) const {
    return it.name + ", which goes first";
  }
  std::string operator()(const survival_wait::LookAtBackups& it) const {
    return "a look at the backup repository" + (it.error.empty() ? "" : ": " + it.error);
  }
  std::string operator()(const survival_wait::ClaimMayBeRenewed& it) const {
    return "another " + whole_seconds(it.left) +
           " in which no other node writes to the backup repository";
  }
  std::string operator()(const survival_wait::EmptyNode&) const {
    return "a new node that restores the backups, which are newer than each copy";
  }
  std::string operator()(const survival_wait::List&) const { return "an answer of the Flux API"; }
  std::string operator()(const survival_wait::Majority&) const {
    return "the voters that answer to elect a leader";
  }
};

}  // namespace

std::string awaited(const supervisor::SurvivalWait& wait) {
  return std::visit(SurvivalWords{}, wait);
}

std::string awaited(const supervisor::SurvivalWait& wait, WallPoint now) {
  const auto* timed = std::get_if<survival_wait::LongWait>(&wait);
  return awaited(wait) + (timed == nullptr ? "" : ", until " + moment_text(now + timed->left));
}

std::string missing_commits(std::int64_t complete_until_ms) {
  if (complete_until_ms == 0)
    return "the latest commits may be missing";
  return "commits after " + moment_text(wall_from_unix_ms(complete_until_ms)) + " may be missing";
}

std::string words(const record::Loss& loss, const std::string& key) {
  return missing_commits(loss.complete_until_ms) + ": nodes were lost, and at " +
         moment_text(wall_from_unix_ms(loss.at_ms)) + " the cluster went on from " +
         (loss.source.empty() ? "its backups" : "the copy of " + loss.source) +
         ". When you have dealt with that, run: etcdctl del " + key;
}

}  // namespace fluxpg::report
