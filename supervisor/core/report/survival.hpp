// The sentences about a cluster that has lost nodes, and may lose commits.
#pragma once

#include <string>

#include "supervisor/core/interface/reasons/survival.hpp"
#include "supervisor/core/record/record.hpp"

namespace fluxpg::report {

// What follows "waits for".
std::string awaited(const supervisor::SurvivalWait& wait);
// The same with the time at which the wait ends, if that is known.
std::string awaited(const supervisor::SurvivalWait& wait, WallPoint now);
// "commits after 2026-12-24 17:59:30 UTC may be missing"
std::string missing_commits(std::int64_t complete_until_ms);
std::string words(const record::Loss& loss, const std::string& key);

}  // namespace fluxpg::report
