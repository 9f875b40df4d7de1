// A node's own file system of limited size: an ext4 file on a loop device, as on Flux.
#pragma once

#include <cstdint>
#include <filesystem>
#include <utility>

namespace fluxpg::harness {

// Only a name: the sandbox removes the file system. Faults throw a Failure unless it is mounted,
// because they would otherwise hit the machine's own.
class Disk {
 public:
  explicit Disk(std::filesystem::path folder) : folder_(std::move(folder)) {}
  const std::filesystem::path& folder() const { return folder_; }

  void make(std::uint64_t megabytes) const;  // does nothing if it is mounted
  void unmount() const;

  // Makes every write wait. False if the file system was frozen before.
  bool freeze() const;
  void thaw() const;
  void fill() const;
  void make_room() const;
  // Like ext4 after an I/O error: also files that are open accept no more writes.
  void turn_read_only() const;
  // Checks the file system and mounts it again, like a host that boots.
  void check() const;
  // The errno of an attempt to write a megabyte; 0 if it succeeds.
  int write_error() const;

 private:
  bool mounted() const;
  void mount() const;
  void require_mounted() const;
  std::string image() const { return folder_.string() + ".ext4"; }

  std::filesystem::path folder_;
};

}  // namespace fluxpg::harness
