// Creates a new cluster from this node's etcd data.
//
// Takes a snapshot, restores it, and swaps the directories.
//
// All file names contain the token, so that a restarted daemon sees how far an earlier attempt
// came. The data directory is replaced only after the restored one is complete. If old data was
// moved aside with this token, the swap is done.
#pragma once

#include <functional>
#include <string>

#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

class EtcdRestore {
 public:
  using OnDone = std::function<void(Done)>;
  explicit EtcdRestore(const Context& context) : context_(context) {}

  // `stop` must stop etcd, and call back when it has ended. The data is not changed before that.
  void run(const supervisor::RestoreEtcd& order, std::function<void(OnDone)> stop, OnDone done);

 private:
  void snapshot();
  void copy_stopped();
  void restore(bool hash_check);
  void give_to_etcd(const std::string& made);
  void swap();
  std::string data() const { return context_.settings.etcd_data_dir; }
  std::string ready() const { return data() + ".restored-" + order_.run.token; }
  std::string snapshot_file() const {
    return context_.settings.data_dir + "/snapshot-" + order_.run.token + ".db";
  }
  std::string output() const { return context_.settings.data_dir + "/recover.log"; }
  std::string aside_mark() const { return order_.why + "-" + order_.run.token.substr(0, 8); }
  bool is_swapped() const;
  void child(const std::vector<std::string>& command, Duration deadline,
             std::function<void()> next);
  void fail(const std::string& sentence);

  const Context& context_;
  supervisor::RestoreEtcd order_;
  std::function<void(OnDone)> stop_;
  OnDone done_;
};

}  // namespace fluxpg::daemon
