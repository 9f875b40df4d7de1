#include "supervisor/daemon/performers/performers.hpp"

namespace fluxpg::daemon {

void Performers::tick() {
  if (!context_.settings.patroni_manage)
    return;
  routes_.tick();
  pool_role_.retry();
  certificate_.tick();
  cores_.tick();
  upgrade_.look_at_disk();
}

void Performers::describe(supervisor::NodeStatus& status) const {
  const std::string& self = self_.name;
  status.add({"hosts-file", self, hosts_.trouble()});
  status.add({"proxy-fails", self, haproxy_.trouble()});
  status.add({"pool-fails", "", pool_role_.trouble()});
  status.add({"secrets-not-saved", self, secrets_.trouble()});
  status.add({"disk-low", self, limits_.trouble(), supervisor::Severity::kError, "refusal"});
  routes_.describe(status);
  certificate_.describe(status);
  upgrade_.describe(status);
}

void Performers::perform(const supervisor::EndWalReceiver& end) {
  // Without the new address in /etc/hosts, PostgreSQL would connect to the old primary again.
  hosts_.write();
  if (!hosts_.trouble().empty())
    return context_.feed(supervisor::WalReceiverEnded{hosts_.trouble()});
  wal_receiver_.end(end.primary);
}

void Performers::perform(const supervisor::AdvanceSlots&) {
  if (!slots_.busy())
    slots_.run({"SELECT pg_log_standby_snapshot()"}, [](const SqlResult&) {});
}

void Performers::perform(const supervisor::DeleteOldCopy& order) {
  if (order.of_old_version) {
    aside_.delete_old_version();
  } else {
    aside_.delete_old_copy();
  }
}

void Performers::perform(const supervisor::GiveUpWayBack& order) {
  limits_.note_loss_of(order.way);
  if (order.way == supervisor::WayBack::kOldVersion)
    aside_.delete_old_version();
}

void Performers::perform(const supervisor::ReplicateWith& order) {
  const std::string& password = variables::password_of(order.password, context_.settings);
  if (secrets_.replicate_with(password))
    patroni_.replicate_with(password);
}

void Performers::perform(const supervisor::KillRouter&) {
  control_.signal(kRouterProgram, "KILL", [](const auto&) {});
}

// supervisord starts both again. One that does not run has no sessions.
void Performers::perform(const supervisor::EndPooledSessions&) {
  control_.signal(kPoolProgram, "QUIT", [](const auto&) {});
  perform(supervisor::KillRouter{});
}

}  // namespace fluxpg::daemon
