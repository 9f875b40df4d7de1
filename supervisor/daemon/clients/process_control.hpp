// Starts, stops and checks the programs of a node: through supervisord, or a replacement in tests.
#pragma once

#include <functional>
#include <string>

#include "supervisor/daemon/clients/supervisord_xml.hpp"

namespace fluxpg::daemon {

constexpr const char* kEtcdProgram = "etcd";
constexpr const char* kPatroniProgram = "patroni";
constexpr const char* kHaproxyProgram = "haproxy";
constexpr const char* kPoolProgram = "pgbouncer";
constexpr const char* kRouterProgram = "router";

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

}  // namespace fluxpg::daemon
