// Controls the mock Flux API of one scenario: which addresses it lists, and how it misbehaves.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "simulation/harness/containers/sandbox.hpp"

namespace fluxpg::harness {

class FluxApi {
 public:
  FluxApi(const Sandbox& sandbox, const std::string& image, std::size_t instances,
          std::size_t backends);

  // On one backend, or on all of them.
  void list(const std::string& address, std::optional<std::size_t> backend = {});
  void unlist(const std::string& address, std::optional<std::size_t> backend = {});
  bool lists(const std::string& address) const;  // on any backend, apart from faults
  void set_instances(std::size_t instances);
  std::size_t instances() const { return instances_; }
  bool specifies(std::size_t instances) const;  // asks the next backend
  // Each backend then lists only every second address, and the next backend lists the others.
  void show_halves(bool halves);
  // Sets a mode of the mock's PUT /_mock/fault; "ok" ends it.
  void misbehave(const std::string& mode);
  // The answer of the next backend; nullopt without a complete answer within a second.
  std::optional<std::string> ask() const;
  // How many backends list the address. Each request goes to the next backend.
  std::size_t listings(const std::string& address) const;
  std::size_t backends() const { return rows_.size(); }

 private:
  std::optional<std::string> exchange(const std::string& method, const std::string& path,
                                      const std::string& body, Duration deadline) const;
  void publish();

  std::string url_;
  std::size_t instances_;
  std::vector<std::set<std::string>> rows_;  // one set per backend
  bool halves_ = false;
};

}  // namespace fluxpg::harness
