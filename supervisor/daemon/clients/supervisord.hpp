// Starts, stops and checks the programs of a node, by XML-RPC on supervisord's unix socket.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/expected.hpp"
#include "base/http/client.hpp"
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

// Its state is unknown if supervisord has not answered, or lacks the program.
inline supervisor::Process process_of(const Expected<Programs, RpcError>& programs,
                                      const std::string& name) {
  return programs && programs->contains(name) ? programs->at(name) : supervisor::Process{};
}

constexpr const char* kEtcdProgram = "etcd";
constexpr const char* kPatroniProgram = "patroni";
constexpr const char* kHaproxyProgram = "haproxy";
constexpr const char* kPoolProgram = "pgbouncer";
constexpr const char* kRouterProgram = "router";

// Tests replace it.
class ProcessControl {
 public:
  using OnPrograms = std::function<void(Expected<Programs, RpcError>)>;
  using OnDone = std::function<void(Expected<bool, RpcError>)>;

  virtual ~ProcessControl() = default;
  // Callbacks run later, never inside the call.
  virtual void programs(OnPrograms done) = 0;
  // Calls `done` as soon as supervisord has accepted the command. Possible errors are
  // kAlreadyStarted and kNotRunning.
  virtual void start(const std::string& program, OnDone done) = 0;
  virtual void stop(const std::string& program, OnDone done) = 0;
  virtual void signal(const std::string& program, const std::string& signal, OnDone done) = 0;
};

class Supervisord final : public ProcessControl {
 public:
  Supervisord(http::Client& client, std::string socket)
      : client_(client), socket_(std::move(socket)) {}

  void programs(OnPrograms done) override;
  void start(const std::string& program, OnDone done) override;
  void stop(const std::string& program, OnDone done) override;
  void signal(const std::string& program, const std::string& signal, OnDone done) override;

 private:
  void ask(std::string body, std::function<void(Expected<std::string, RpcError>)> done);

  http::Client& client_;
  std::string socket_;
};

std::string method_call(std::string_view method, const std::vector<std::string>& strings,
                        bool with_wait_false);
// Reads the answer of getAllProcessInfo.
Expected<Programs, RpcError> parse_programs(const std::string& body);
// Reads the answer of startProcess, stopProcess or signalProcess.
Expected<bool, RpcError> parse_flag(const std::string& body);

}  // namespace fluxpg::daemon
