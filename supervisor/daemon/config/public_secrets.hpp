// Finds secrets among the variables that the Flux API shows to everybody.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::daemon {

// Of these cleaned variables, those that are secrets.
Variables secrets_among(const Variables& variables);

// `shown` has NAME=VALUE. Both functions return names of variables.

// For the present specification. Each secret in it is in use, or will be within half an hour.
std::set<std::string> secrets_shown(const std::vector<std::string>& shown);
// For earlier ones: those of `own` secrets whose value has not changed since.
std::set<std::string> own_secrets_shown(const Variables& own,
                                        const std::vector<std::string>& shown);

}  // namespace fluxpg::daemon
