// Exceptions that end a run: a failure with an exit code, and a fault without effect.
#pragma once

#include <string>

namespace fluxpg::harness {

constexpr int kExitViolation = 1;
constexpr int kExitUsage = 64;        // the scenario file or the command line is wrong
constexpr int kExitUnavailable = 69;  // Docker, the image, memory or a permission is missing
constexpr int kExitInterrupted = 130;

// Thrown, so that destructors remove all containers and networks.
struct Failure {
  int exit_code = kExitUnavailable;
  std::string sentence;
};

// Thrown when a fault has no effect. The run has then failed, because it tested nothing.
struct NotInForce {
  std::string sentence;
};

}  // namespace fluxpg::harness
