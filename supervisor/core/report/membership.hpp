// The sentences about changes of etcd's members: for `status`, the log and the decision record.
#pragma once

#include <optional>
#include <string>

#include "supervisor/core/interface/reasons/plan.hpp"
#include "supervisor/core/interface/reasons/remover.hpp"
#include "supervisor/core/interface/status.hpp"

namespace fluxpg::report {

std::string words(const supervisor::Cause& cause);
record::Change with_reason(const supervisor::DueChange& due);
supervisor::Activity activity_of(const supervisor::WaitingChange& waiting);

// `unwell` says what is wrong with this node, if anything.
std::string words(supervisor::Disqualification why, const std::string& unwell);
std::string words(const supervisor::Objection& objection);
// For a decision that is closed as refuted.
std::string refutation(const supervisor::Objection& objection);
// These two are empty for nullopt.
std::string words(const std::optional<supervisor::Retry>& retry);
std::string words(const std::optional<supervisor::Delay>& delay);

// For the log, once etcd has stored the record.
std::string decided(const record::Record& record);
std::string closed(const record::Record& record);

}  // namespace fluxpg::report
