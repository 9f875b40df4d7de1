// The Docker network of one scenario. Removes everything that a run has created.
#pragma once

#include <string>

#include "base/descriptor.hpp"
#include "simulation/harness/containers/command.hpp"

namespace fluxpg::harness {

// Throws a Failure if Docker, the image, the memory or the permissions for so many nodes are
// missing.
void check_machine(const std::string& image, std::size_t nodes);

// Removes what earlier runs have left because they were killed, or kept their containers on
// purpose.
void remove_leftovers();

// Waits until no other run of this program starts a cluster. Two that start at once starve each
// other on two cores. The turn lasts until the result is closed.
[[nodiscard]] Descriptor turn_to_start();

class Sandbox {
 public:
  // With `keep` its containers stay until the next run begins.
  explicit Sandbox(bool keep);
  ~Sandbox();
  Sandbox(const Sandbox&) = delete;
  Sandbox& operator=(const Sandbox&) = delete;

  const std::string& network() const { return network_; }
  const std::string& subnet() const { return subnet_; }  // "198.18.64."
  // Every container, network and volume carries it: `--label`, and the process that made it.
  static Words label();
  // For disks and backups. It is removed with the containers.
  static std::string folder();

 private:
  std::string network_;
  std::string subnet_;
  bool keep_;
};

}  // namespace fluxpg::harness
