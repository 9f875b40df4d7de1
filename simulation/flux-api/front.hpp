// Serves the model over HTTP, including faults of the transport such as slow or endless answers.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/expected.hpp"
#include "simulation/flux-api/model.hpp"

namespace fluxpg::flux_api {

class Front {
 public:
  explicit Front(Model model);
  ~Front();  // closes every held connection
  Front(const Front&) = delete;
  Front& operator=(const Front&) = delete;

  // Serves on threads of its own from now on, and returns the port (0: any free one). `host` is an
  // IPv4 address. The error is one sentence.
  Expected<std::uint16_t, std::string> listen(const std::string& host, std::uint16_t port);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace fluxpg::flux_api
