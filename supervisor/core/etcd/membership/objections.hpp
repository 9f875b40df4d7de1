// The reasons for which an open decision must not be carried out, although it is in etcd.
#pragma once

#include <optional>
#include <vector>

#include "supervisor/core/interface/reasons/membership.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// The member that a change is about. nullptr: the list lacks it.
const etcd::Member* subject_of(const record::Change& change,
                               const std::vector<etcd::Member>& members);
bool is_applied(const record::Change& change, const std::vector<etcd::Member>& members);

// What is wrong with the record itself.
std::optional<Objection> flaw_of(const Observation& observed, const record::Record& record);
// What the victim has done against its removal. `since`: when this node first saw the decision.
std::optional<Objection> refutation_of(const Observation& observed, const record::Record& record,
                                       TimePoint since);
// What else has changed since the decision.
std::optional<Objection> outdating_of(const Now& now, const Observation& observed,
                                      const record::Record& record);

}  // namespace fluxpg::supervisor
