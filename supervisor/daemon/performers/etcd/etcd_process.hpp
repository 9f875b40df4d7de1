// Starts and stops etcd, and moves its data aside.
//
// The steps run one after the other, because each is only safe after the previous one.
#pragma once

#include <deque>
#include <string>
#include <variant>

#include "supervisor/daemon/clients/process_control.hpp"
#include "supervisor/daemon/os/context.hpp"
#include "supervisor/daemon/os/node_files.hpp"
#include "supervisor/daemon/performers/etcd/etcd_restore.hpp"

namespace fluxpg::daemon {

class EtcdProcess {
 public:
  EtcdProcess(const Context& context, ProcessControl& control, const Self& self)
      : context_(context), control_(control), self_(self), restore_(context) {}

  void handle(supervisor::RunEtcd run) { add(std::move(run)); }
  void handle(supervisor::StopEtcd stop) { add(std::move(stop)); }
  void handle(supervisor::ArchiveEtcdData archive) { add(archive); }
  void handle(supervisor::RestoreEtcd restore) { add(std::move(restore)); }
  void handle(supervisor::SetMembershipAside aside) { add(aside); }
  // True once this node's key is set aside. The daemon must then end without saving its state.
  bool identity_is_gone() const { return identity_is_gone_; }

 private:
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
  void begin(const supervisor::RestoreEtcd& restore);
  void begin(const supervisor::SetMembershipAside& aside);
  void stop_and_wait(const EtcdRestore::OnDone& then);
  void when_stopped(const std::string& program, TimePoint give_up, const EtcdRestore::OnDone& then);
  void rename(const std::string& why);

  const Context& context_;
  ProcessControl& control_;
  const Self& self_;
  EtcdRestore restore_;
  std::deque<Step> steps_;
  bool busy_ = false;
  bool identity_is_gone_ = false;
};

// Returns a name such as "data.set-aside-20261123T105000Z-removed-while-away".
std::string aside_name(const std::string& data_dir, WallPoint now, const std::string& why);

}  // namespace fluxpg::daemon
