// One pass over all pages of a database, in steps. It is a value, so that each step can run in a
// BackgroundTask.
#pragma once

#include <memory>

#include "supervisor/daemon/os/volume/page_files.hpp"

namespace fluxpg::daemon {

struct PageWalk {
  Place place = {};  // of the next page; an empty path: the start
  std::shared_ptr<const std::vector<PageFile>> files = {};  // as they were at the first step
  std::uint64_t total = 0;                                  // their size
  bool ended = false;
  std::vector<BadPage> found = {};  // by the last step, at most one in each file

  // Reads about so many bytes. After a failure it stays where it is.
  void step(const std::string& data_dir, std::uint64_t bytes);
};

}  // namespace fluxpg::daemon
