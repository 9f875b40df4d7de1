// What can be wrong with a cluster. Programs use the code of a problem, and only people read its sentence.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/names.hpp"

namespace fluxpg::supervisor {

struct ProblemKind {
  const char* code;
  const char* remedy;
};

// The worst first. A code never changes, and docs/reference/status.md explains each.
inline constexpr ProblemKind kProblemKinds[] = {
    {"majority-lost", "Start one of the lost voters. If they are gone for good, run `fluxpgctl recover`."},
    {"voters-uncertain", "Start the named nodes: only they know whether the last change of members took place."},
    {"voter-lost", "Start that node."},
    {"recovery-needs-operator", "Start the lost voters, or run `fluxpgctl recover`."},
    {"starting", "Wait. If it lasts, remove the cause that the message names."},
    {"creation-failed", "Correct the cause. The nodes try again, unless the message names a command."},
    {"upgrading", "Wait, and stop no node. Before its last step, `fluxpgctl upgrade cancel` returns to the old version."},
    {"no-sound-copy", "Get the damaged tables back from the copy or the backup that the message names, or drop them."},
    {"writes-refused", "Drop or truncate a table, or enlarge the disks."},
    {"primary-sick", "Remove the cause. Meanwhile a standby takes over, if one can."},
    {"cannot-commit", "Remove the cause on the primary, or wait for a new one."},
    {"alter-system", "Run ALTER SYSTEM RESET on that node."},
    {"node-too-old", "Update all nodes one release at a time to 0.4.0, and then to this release."},
    {"no-cluster", "Wait, or start the nodes that the bootstrap waits for."},
    {"one-disk", "Bring a standby back."},
    {"commits-wait", "Bring a standby back."},
    {"duplicate-identity", "Remove the node that runs on a copied volume."},
    {"gossip-port-closed", "Open that port, and check the node's address."},
    {"data-unreadable", "Repair the volume or its permissions."},
    {"rejoin-needed", "If the recovered cluster is the one to keep, run `fluxpgctl recover --rejoin` on this node."},
    {"two-clusters", "Find out which cluster has your data before you stop any node."},
    {"recovery-failed", "Correct the cause, and run `fluxpgctl recover` again."},
    {"setup-stopped", "Correct that file, or finish the set-up by hand."},
    {"setting-up", "Wait. Clients are admitted when the set-up is done."},
    {"settings-refused", "Correct the setting that the quoted error names."},
    {"etcd-not-started", "Remove the cause that the message names."},
    {"etcd-key-invalid", "Correct or delete that key in etcd."},
    {"etcd-full", "Wait. If it lasts, raise etcd.quota_mb on every node."},
    {"other-database", "Give this node the right volume, or an empty one."},
    {"abstains", "Wait. If it returns, check the machine's load and clock."},
    {"joining", "Wait."},
    {"left", "Remove this node, or run `fluxpgctl leave --cancel`."},
    {"etcd-silent", "Read etcd's log on that node."},
    {"name-in-use", "Wait half a minute. If it lasts, remove the node that runs on a copied volume."},
    {"patroni-down", "Read Patroni's log on that node."},
    {"voter-not-heard", "Start fluxpgd there, or open its gossip port."},
    {"voter-dead", "Start that node, or wait for its replacement."},
    {"unlisted", "Add that node to the list, or run `fluxpgctl leave` there."},
    {"sick-primary-stays", "Remove the obstacle that the message names, or restart that container."},
    {"no-primary", "Wait half a minute, then read Patroni's log."},
    {"not-confirming", "Wait, and stop no other node."},
    {"ballot-failed", "Start the voters that are missing, or repair the links that `fluxpgctl matrix` shows."},
    {"no-list", "Check that this node reaches the Flux API, or resolves the names in NODES."},
    {"too-few-voters", "Add a node."},
    {"standby-fails", "Remove the cause on that node."},
    {"standby-stuck", "Wait for the node's repair, or remove the cause that the message names."},
    {"process-stopped", "Let that process continue, or restart the container."},
    {"disk-full", "Free space on that node."},
    {"password-not-applied", "Give all nodes the same value, and remove the cause that the message names."},
    {"password-differs", "Give the role the variable's password, or change the variable."},
    {"secret-changes", "Wait, and stop no node."},
    {"secrets-not-saved", "Repair this node's etcd volume."},
    {"slot-not-copied", "Let the slot's consumer confirm changes."},
    {"module-missing", "Wait for that server's restart, or run `patronictl resume`."},
    {"pool-fails", "Remove the cause that the message names."},
    {"roles-not-kept", "Remove the cause that the message names."},
    {"remedy-failed", "Remove the cause on that node. fluxpg does not try again."},
    {"pages-damaged", "Wait for the node's repair. Check its disk."},
    {"data-damaged", "Wait for the node's repair. Check its disk."},
    {"program-fails", "Remove the cause that the quoted error names."},
    {"supervisord-silent", "Restart this container."},
    {"old-etcd-copies", "Delete the old copies of etcd's data that you do not need."},
    {"other-version", "Use the image that wrote the data."},
    {"hosts-file", "Let fluxpgd write that file."},
    {"proxy-fails", "Read HAProxy's log on this node."},
    {"weak-secret", "Change that secret, and keep it out of the app's specification."},
    {"list-flaw", "Correct NODES, or start that node."},
    {"port-closed", "Open that port, or correct the host's port mapping."},
    {"port-fails", "Connect through another node, and read the logs of HAProxy and PgBouncer on this one."},
    {"backups-fail", "Remove the cause that the message names."},
    {"import-fails", "Remove the cause that the message names, or run `fluxpgctl import cancel`."},
    {"import-follows", "Stop the application's writes, then run `fluxpgctl import finish`."},
    {"import-incomplete", "Read `fluxpgctl import report`, then run `fluxpgctl import acknowledge`."},
    {"import-report", "Read `fluxpgctl import report`, then remove IMPORT_FROM."},
    {"upgrade-failed", "Remove the cause that the message names, then run `fluxpgctl upgrade retry`."},
    {"upgrade-refused", "Remove the causes that `fluxpgctl upgrade check` names. The primary rehearses again within ten minutes."},
    {"own-certificate", "Give this node a valid certificate with its key."},
    {"restored-copy", "Run `fluxpgctl backup activate` if this cluster is to replace the one that it was restored from."},
    {"ids-run-out", "End the transaction or slot that holds the ids back, then run VACUUM (FREEZE) in that database."},
    {"slot-holds-rows", "Bring that standby back, or drop its slot."},
    {"collation-changed", "Run the commands in the message."},
    {"out-of-memory", "Give the node more memory, or lower work_mem and the number of sessions."},
    {"primary-busy", "Find the costly statements in pg_stat_activity, or give the nodes more cores."},
    {"pool-pinned", "Raise max_connections, or let fewer clients hold such state at a time."},
    {"unlogged-tables", "Make the tables logged, unless they may become empty."},
    {"setting-not-shared", "Set it with `patronictl edit-config`, and run ALTER SYSTEM RESET."},
    {"disk-low", "Free space, or enlarge the disk."},
    {"own-commits-kept", "Dump what you need from that database, and then delete its folder."},
    {"variable-unused", "Correct or remove that variable."},
    {"variable-differs", "Give all nodes the same value."},
    {"restart-pending", "Wait, or remove the obstacle that the message names."},
    {"setting-overridden", "Undo the value that overrides POSTGRES_SETTINGS."},
    {"slot-unprotected", "Make the slot again, with the option failover."},
    {"no-alerts", "Correct ALERT_WEBHOOK, and run `fluxpgctl alert test`."},
    {"no-metrics", "Choose another METRICS_PORT."},
};

// A code that is not in the list does not compile.
class Code {
 public:
  consteval Code(const char* code) {  // NOLINT(google-explicit-constructor): callers write the code
    while (std::string_view(kProblemKinds[index_].code) != code) ++index_;
  }
  static std::optional<Code> named(std::string_view text) {
    Code code = "starting";
    for (code.index_ = 0; code.index_ < std::size(kProblemKinds); ++code.index_) {
      if (code.text() == text) return code;
    }
    return std::nullopt;
  }
  const char* text() const { return kProblemKinds[index_].code; }
  const char* remedy() const { return kProblemKinds[index_].remedy; }
  auto operator<=>(const Code&) const = default;

 private:
  std::size_t index_ = 0;
};

// A warning leaves the cluster healthy, an error makes it degraded, and only a lost majority is critical.
enum class Severity : std::uint8_t { kWarning, kError, kCritical };
inline const char* to_text(Severity severity) { return name_of(severity, {"warning", "error", "critical"}); }

struct Problem {
  Code code;
  std::string node;  // the name of the one that it is about; empty: the cluster
  std::string text;  // one sentence
  Severity severity = Severity::kError;
  std::string subject = {};  // tells problems of one code and node apart, such as two variables

  // Stays the same while the sentence changes, and on every node that sees the problem.
  std::string id() const { return code.text() + (" " + node) + " " + subject; }
};

inline std::string with_code(const Problem& problem) { return problem.text + " [" + problem.code.text() + "]"; }

inline Problem remedy_failed(const std::string& node, const std::string& reason) {
  return {"remedy-failed", node, node + " needs an operator, because " + reason, Severity::kError, reason};
}

inline Problem standby_stuck(const std::string& node, const std::string& trouble) {
  return {"standby-stuck", node, "PostgreSQL on " + node + " " + trouble};
}

// The agent sees this in Patroni's keys, and the daemon may know the reason.
inline Problem not_confirming(const std::string& node, const std::string& reason) {
  return {"not-confirming", node,
          "PostgreSQL on " + node + " does not confirm commits yet" + (reason.empty() ? "" : ": " + reason) +
              ". Stop no other node now, or writes may stop for seconds"};
}

}  // namespace fluxpg::supervisor
