#include "supervisor/daemon/probes/diagnosis/replica_check.hpp"

#include <nlohmann/json.hpp>
#include <utility>

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/volume/damaged_files.hpp"
#include "supervisor/daemon/probes/diagnosis/symptom.hpp"

namespace fluxpg::daemon {

namespace {

using Fit = supervisor::ReplicaSeen::Fit;

constexpr Duration kComparisonDeadline = seconds(100);

// An answer that is not understood lets nothing happen to the data.
supervisor::ReplicaSeen comparison_from(const std::string& output) {
  const auto fields = nlohmann::json::parse(output, nullptr, false);
  for (const Fit fit : {Fit::kFits, Fit::kCanRewind, Fit::kHasDiverged, Fit::kWalIsGone}) {
    if (text_at(fields, "fit") == to_text(fit))
      return {"", fit, text_at(fields, "own_commits") != "none"};
  }
  const std::string obstacle = text_at(fields, "obstacle");
  return {obstacle.empty() ? "compare-wal has failed" : obstacle};
}

}  // namespace

void ReplicaCheck::compare() {
  if (compares_)
    return;
  compares_ = true;
  const Child child{{"compare-wal", context_.settings.postgres_data_dir}, kComparisonDeadline};
  ask_child(context_, child, [this](const Done&, const std::string& output) {
    compares_ = false;
    supervisor::ReplicaSeen seen = comparison_from(output);
    // pg_rewind deletes each file that the primary lacks.
    const bool keeps_commits = !own_commits_kept(context_.settings.postgres_data_dir).empty();
    if (seen.fit == Fit::kCanRewind && keeps_commits)
      seen.fit = Fit::kHasDiverged;
    seen.obstacle = for_publication(seen.obstacle, all_secrets(context_.settings));
    context_.feed(std::move(seen));
  });
}

}  // namespace fluxpg::daemon
