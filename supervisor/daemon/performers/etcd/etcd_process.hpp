// Starts and stops etcd, moves its data aside, and restores it as a new cluster.
//
// The steps run one after the other, because each is only safe after the previous one.
#pragma once

#include <deque>
#include <string>
#include <variant>

#include "supervisor/daemon/clients/supervisord.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

class EtcdProcess {
 public:
  EtcdProcess(const Context& context, ProcessControl& control, const Self& self)
      : context_(context), control_(control), self_(self) {}

  void handle(supervisor::RunEtcd run) { add(std::move(run)); }
  void handle(supervisor::StopEtcd stop) { add(std::move(stop)); }
  void handle(supervisor::ArchiveEtcdData archive) { add(archive); }
  void handle(supervisor::RestoreEtcd order) { add(std::move(order)); }
  void handle(supervisor::SetMembershipAside aside) { add(aside); }
  // True once this node's key is set aside. The daemon must then end without saving its state.
  bool identity_is_gone() const { return identity_is_gone_; }

 private:
  using OnDone = std::function<void(const Done&)>;
  using Step = std::variant<supervisor::RunEtcd, supervisor::StopEtcd, supervisor::ArchiveEtcdData,
                            supervisor::RestoreEtcd, supervisor::SetMembershipAside>;

  void add(Step step);
  void next();
  void finish();
  // Also drops all later steps, because they rely on this one.
  void fail(const std::string& sentence);
  void begin(const supervisor::RunEtcd& run);
  void begin(const supervisor::StopEtcd& stop);
  void begin(const supervisor::ArchiveEtcdData& aside);
  void begin(const supervisor::RestoreEtcd& order);
  void begin(const supervisor::SetMembershipAside& aside);
  void stop_and_wait(const OnDone& then);
  void when_stopped(const std::string& program, TimePoint give_up, const OnDone& then);
  void rename(const std::string& why);

  // The parts of a restore, and its files.
  void stop_for_restore(const std::function<void()>& then);
  void snapshot();
  void copy_stopped();
  void restore(bool hash_check);
  void give_to_etcd(const std::string& made);
  bool is_swapped() const;
  void swap();
  void child(const std::vector<std::string>& command, Duration deadline,
             std::function<void()> then);
  void end_restore(const Done& done);
  std::string data() const { return context_.settings.etcd_data_dir; }
  std::string ready() const { return data() + ".restored-" + restore_.run.token; }
  std::string snapshot_file() const {
    return context_.settings.data_dir + "/snapshot-" + restore_.run.token + ".db";
  }
  std::string output() const { return context_.settings.data_dir + "/recover.log"; }
  std::string aside_mark() const { return restore_.why + "-" + restore_.run.token.substr(0, 8); }

  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  supervisor::RestoreEtcd restore_;  // the latest
  std::deque<Step> steps_;
  bool busy_ = false;
  bool identity_is_gone_ = false;
};

// Returns a name such as "data.set-aside-20261123T105000Z-removed-while-away".
std::string aside_name(const std::string& data_dir, WallPoint now, const std::string& why);

}  // namespace fluxpg::daemon
