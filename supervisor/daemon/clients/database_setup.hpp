// Runs the first setup of the database, in the same way as the official PostgreSQL image.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "supervisor/core/interface/agent_config.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

// The files count as changed after they have stayed the same for this long, so that a file that is
// still being written does not run.
inline constexpr Duration kSetupFilesRestFor = seconds(3);

// POSTGRES_DB and POSTGRES_USER, if one is set, then the files of the setup directory, sorted by
// name.
std::vector<supervisor::SetupStep> setup_steps(const Settings& settings);
// What else is in that directory, apart from hidden files.
std::vector<std::string> ignored_setup_files(const Settings& settings);
// The first error in the output of psql or of a script. If there is none, the last line.
std::string error_in(const std::string& output);
// Why a step with this output has failed. Empty: the output is empty.
std::string setup_failure_in(const std::string& output);

// The command, run as PostgreSQL's user if fluxpgd is root and the user exists.
std::vector<std::string> as_postgres(const Settings& settings, std::vector<std::string> command);

// One sentence if these settings cannot work; otherwise empty.
std::string setup_fault(const Settings& settings);
// What make-database needs to know. Empty if plain initdb can make the data.
std::map<std::string, std::string> creation_settings(const Settings& settings);
// The result arrives as SetupStepEnded.
void run_setup_step(const Context& context, const supervisor::RunSetupStep& step);

}  // namespace fluxpg::daemon
