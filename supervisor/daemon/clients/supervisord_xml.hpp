// Writes calls to supervisord as XML-RPC, and reads its answers.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"
#include "supervisor/core/interface/input.hpp"

namespace fluxpg::daemon {

// The fault codes of supervisord that fluxpgd handles.
constexpr int kAlreadyStarted = 60;
constexpr int kNotRunning = 70;

struct RpcError {
  int fault = 0;  // supervisord's code; 0: no answer, or an unexpected one
  std::string message;
};

using Programs = std::map<std::string, supervisor::Process>;

std::string method_call(std::string_view method, const std::vector<std::string>& strings,
                        bool with_wait_false);
// Reads the answer of getAllProcessInfo.
Expected<Programs, RpcError> parse_programs(const std::string& body);
// Reads the answer of startProcess, stopProcess or signalProcess.
Expected<bool, RpcError> parse_flag(const std::string& body);

}  // namespace fluxpg::daemon
