// Tells what PostgreSQL's data directory holds. The tools and Patroni ask the program
// `data-contents`, so that all who may start, mend or delete a database get the same answer.
#pragma once

#include <string>

#include "base/expected.hpp"

namespace fluxpg::daemon {

enum class Contents {
  // No sign of a database. There may be other files, such as old copies.
  kNothing,
  // initdb, a clone or a restore has not ended. No client has used this data, so it is the only
  // kind that Patroni deletes.
  kUnfinished,
  // An upgrade exchanges the files of two major versions. Only that upgrade may touch them.
  kSwitching,
  // Parts of a database without its control file, or a clone that an earlier release has left
  // half done. Patroni sets them aside as soon as it has a primary to clone.
  kPartial,
  // The control file is there, but PG_VERSION is not. An interrupted move leaves that. The daemon's
  // repair decides, because it knows whether the rest has commits that must be kept.
  kDamaged,
  // Both files are there. That says nothing about their content.
  kComplete,
};

// The error is a sentence. What cannot be read is never taken for absent.
Expected<Contents, std::string> contents_of(const std::string& data_dir);

}  // namespace fluxpg::daemon
