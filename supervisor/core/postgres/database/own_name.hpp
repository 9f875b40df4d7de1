// Elections count votes by name, so no two nodes may use one.
#pragma once

#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// The other address at which a Patroni has this node's name; empty: none. After a move it is this
// node's own, until that key expires.
std::string name_is_used_at(const Observation& observed, const record::PatroniCluster& patroni);
// The name that this node must take, because its present one belongs to another node; empty: it
// keeps that.
std::string next_name(const Observation& observed, const record::PatroniCluster& patroni);

}  // namespace fluxpg::supervisor
