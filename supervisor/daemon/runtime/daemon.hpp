// Runs fluxpgd with one thread and one poll loop, until it must stop.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "base/descriptor.hpp"
#include "supervisor/daemon/clients/supervisord.hpp"
#include "supervisor/daemon/output/status/status_socket.hpp"
#include "supervisor/daemon/runtime/address_finder.hpp"
#include "supervisor/daemon/runtime/entry_finder.hpp"
#include "supervisor/daemon/runtime/node.hpp"

namespace fluxpg::daemon {

constexpr int kExitBadConfiguration = 78;

// Why this node must not start for the first time at this address, in one sentence; empty if it
// may.
std::string refuse_weak_secret(const Settings& settings, const std::string& address);

class Daemon {
 public:
  explicit Daemon(const Settings& settings);
  Daemon(const Daemon&) = delete;
  Daemon& operator=(const Daemon&) = delete;

  // Returns the exit code.
  int run();

 private:
  struct Failure {
    int exit = 0;  // 0: the disk is not ready yet; tried again, and `status` reports it
    std::string sentence;
  };
  void begin();
  std::optional<Failure> open();
  void find_entry();
  void open_node(const AddressFinder::Found& found);
  void restart_because(const std::string& sentence);
  void end(int exit, const std::string& sentence);
  void stop_requested();
  StatusReply answer_status(const StatusRequest& request);
  void wait();
  void work();

  const Settings& settings_;
  Log log_;
  Descriptor signals_;
  http::Client http_;
  Timers timers_;
  Inbox inbox_;
  Context context_;
  Supervisord supervisord_;
  AddressFinder address_;
  Trouble disk_;
  Descriptor lock_;
  std::unique_ptr<Signing> identity_;
  supervisor::NodeState state_;
  std::string damage_;  // of the key or the state
  std::unique_ptr<StatusSocket> status_;
  ClusterKeys keys_;
  std::unique_ptr<OwnList> list_;  // only with NODES
  std::optional<EntryFinder> entry_;
  std::unique_ptr<Node> node_;
  bool signalled_ = false;  // a signal has come
  bool asked_ = false;      // the status socket has something to do
  bool gossiped_ = false;   // the transport has something to do
  bool stopping_ = false;
  bool ending_ = false;
  std::optional<int> exit_;
};

}  // namespace fluxpg::daemon
