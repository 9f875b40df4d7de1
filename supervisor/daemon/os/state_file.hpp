// Reads and writes state.json, which has everything that this node must remember.
//
// fluxpgd does not start with a newer or foreign file, and never replaces one.
#pragma once

#include <string>

#include "supervisor/core/interface/node_state.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

std::string state_to_json(const supervisor::NodeState& state);
// The error is one sentence: damaged, written by a newer version, or of another app.
Expected<supervisor::NodeState, std::string> state_from_json(const std::string& text,
                                                             const std::string& path,
                                                             const std::string& app);
// Such as "is not complete JSON". Empty if the text is sound, which that of a newer version or of
// another app is, too.
std::string state_damage(const std::string& text, const std::string& app);

// Returns a new state for `app` if there is no file.
Expected<supervisor::NodeState, std::string> load_state(const std::string& path,
                                                        const std::string& app);
// The state is on disk when this returns.
Done save_state(const std::string& path, const supervisor::NodeState& state);

}  // namespace fluxpg::daemon
