// Holds disk space in files, to give it back when the disk is full. Each call may hang with the
// disk.
#pragma once

#include <string>

#include "supervisor/core/interface/disk.hpp"
#include "supervisor/daemon/config/config.hpp"

namespace fluxpg::daemon {

using supervisor::health::Space;

struct Reserve {
  std::string volume;  // a directory that always exists
  std::string file;

  Space measure() const;
  // A file system that cannot allocate ahead keeps the space free instead.
  void resize(std::uint64_t bytes) const;
};

Reserve postgres_reserve(const Settings& settings);
Reserve etcd_reserve(const Settings& settings);
// Lets a daemon that starts on a full disk save its state.
void make_room_to_start(const Settings& settings);

}  // namespace fluxpg::daemon
