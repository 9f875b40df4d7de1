// What can be wrong with a cluster. Programs use the code of a problem, and only people read its
// sentence.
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

// The worst first. A code never changes. `tests/house/codes.py` copies each entry and its comment
// into docs/reference/status.md, so the comments are Markdown, and their links start from that
// page.
inline constexpr ProblemKind kProblemKinds[] = {
    // Too few voters answer, so PostgreSQL is read-only. See [recovery](../tasks/recover.md).
    {"majority-lost",
     "Start one of the lost voters if you can. Otherwise a survivor goes on by itself."},
    // Nodes are lost, and the others [go on by themselves](guarantees.md#when-nodes-are-lost). The
    // message says what they wait for, and which commits may be missing then.
    {"recovery-waits", "Start a lost node if you can, so that no commit is lost. Otherwise wait."},
    // This node was down or unlisted for so long that the others may have gone on without it.
    {"may-be-replaced", "Wait, and let this node reach the nodes that Flux lists."},
    // A change of members was under way when the majority was lost.
    {"voters-uncertain",
     "Start the named nodes: only they know whether the last change of members took place."},
    // This voter does not answer, and the majority needs it.
    {"voter-lost", "Start that node."},
    // The surviving nodes do not go on by themselves. The message says why.
    {"recovery-needs-operator", "Start the lost nodes, or recover the cluster by hand."},
    // The cluster [went on without a proof](guarantees.md#when-nodes-are-lost) that it has every
    // commit. After an hour this is a warning, until you run the command in its message.
    {"commits-may-be-lost", "Check your application's writes after the time in the message."},
    // The primary was lost while this node rewound its database, which now mixes two histories.
    {"half-rewound", "Wait. The node clones the next primary."},
    // No node has the app's database, and the nodes [make no empty
    // one](../tasks/restore-everything.md#if-the-nodes-wait). The message says why.
    {"no-database", "Remove the cause that the message names, or start a node that has the data."},
    // On Flux, PostgreSQL's folder is no volume of the app. If the cluster has data, [move it to a
    // second app](../tasks/enlarge-disks.md#on-flux).
    {"no-volume", "Take containerData from the output of `fluxpgctl init --flux`."},
    // The daemon still lacks its disk or its address, or has not tried its ports yet.
    {"starting", "Wait. If it lasts, remove the cause that the message names."},
    // The new database cannot be created or [imported](../tasks/move-in.md).
    {"creation-failed",
     "Correct the cause. The nodes try again, unless the message names a command."},
    // A [major upgrade](../tasks/major-upgrade.md#upgrade) has paused the writes, or this node has
    // yet to clone the upgraded database.
    {"upgrading",
     "Wait, and stop no node. Before its last step, `fluxpgctl upgrade cancel` returns to the old "
     "version."},
    // Every node with the present data has damaged pages. Start any stopped node first. If the
    // message names a node with an older copy, you can dump the tables there. See also [Get rows
    // back](../tasks/get-rows-back.md).
    {"no-sound-copy",
     "Get the damaged tables back from the copy or the backup that the message names, or drop "
     "them."},
    // A disk is full, so the database refuses writes. See [Free disk
    // space](../tasks/when-paged.md#free-disk-space).
    {"writes-refused", "Drop or truncate a table, or enlarge the disks."},
    // The primary has been unable to commit for too long.
    {"primary-sick", "Remove the cause. Meanwhile a standby takes over, if one can."},
    // The primary cannot commit, and the message names the cause. See [sick or
    // busy](health.md#sick-or-busy).
    {"cannot-commit", "Remove the cause on the primary, or wait for a new one."},
    // The nodes have not bootstrapped a cluster yet, or this node has not found it. *Now* says what
    // they wait for.
    {"no-cluster", "Wait, or start the nodes that the bootstrap waits for."},
    // The primary commits without a standby, so no other node can take over.
    {"one-disk", "Bring a standby back."},
    // Commits wait, because too few standbys stream. [Guarantees](guarantees.md) says for how long.
    {"commits-wait", "Bring a standby back."},
    // Two running nodes have the same identity. If the original's etcd stays down after the copy is
    // gone, restart the original.
    {"duplicate-identity", "Remove the node that runs on a copied volume."},
    // A node cannot be reached at the gossip port and address that it announces.
    {"gossip-port-closed", "Open that port, and check the node's address."},
    // The node cannot read its volume. It starts nothing and deletes nothing meanwhile.
    {"data-unreadable", "Repair the volume or its permissions."},
    // The cluster was recovered while this node was away.
    {"rejoin-needed",
     "If the recovered cluster is the one to keep, run `fluxpgctl recover --rejoin` on this node."},
    // The nodes hold data of two different etcd clusters.
    {"two-clusters", "Find out which cluster has your data before you stop any node."},
    // The recovery was refused or has failed, and changed nothing. The message says why.
    {"recovery-failed", "Correct the cause, and run `fluxpgctl recover` again."},
    // A file of the database's first set-up has failed, so clients are not admitted. After a set-up
    // by hand, the `etcdctl del` in the message admits them.
    {"setup-stopped", "Correct that file, or finish the set-up by hand."},
    // The first set-up of the database is running.
    {"setting-up", "Wait. Clients are admitted when the set-up is done."},
    // PostgreSQL refuses the named settings, so it [runs without these
    // changes](postgresql.md#if-postgresql-refuses-a-setting).
    {"settings-refused", "Correct the setting that the quoted error names."},
    // The daemon does not start etcd on this node.
    {"etcd-not-started", "Remove the cause that the message names."},
    // Another client has written one of fluxpg's keys, which blocks membership changes. Act only if
    // this lasts for a minute.
    {"etcd-key-invalid", "Correct or delete that key in etcd."},
    // etcd has reached its storage quota, and fluxpg is freeing space in it.
    {"etcd-full", "Wait. If it lasts, raise etcd.quota_mb on every node."},
    // The volume holds another cluster's database.
    {"other-database", "Give this node the right volume, or an empty one."},
    // The node was paused or had no processor time, or its clock jumped, so it does not vote for a
    // few seconds.
    {"abstains", "Wait. If it returns, check the machine's load and clock."},
    // This node's etcd has just started for the first time.
    {"joining", "Wait."},
    // This node has left the cluster.
    {"left", "Remove this node, or run `fluxpgctl leave --cancel`."},
    // That node runs, but its etcd does not answer. The member is evicted after ten minutes.
    {"etcd-silent", "Read etcd's log on that node."},
    // After a change of address, the node waits 20 s for its old key in Patroni to expire. The key
    // stays if a copy of the node's volume runs at the old address.
    {"name-in-use",
     "Wait half a minute. If it lasts, remove the node that runs on a copied volume."},
    // Patroni does not run or does not answer on that node.
    {"patroni-down", "Read Patroni's log on that node."},
    // That node's etcd answers, but its daemon does not.
    {"voter-not-heard", "Start fluxpgd there, or open its gossip port."},
    // That node does not answer. On the remover, *Now* says what the eviction waits for.
    {"voter-dead", "Start that node, or wait for its replacement."},
    // The Flux API or [`NODES`](../tasks/deploy-on-servers.md#how-the-list-of-nodes-works) omits a
    // running node, which stays a member. On Flux, check that host's Flux software.
    {"unlisted", "Add that node to the list, or run `fluxpgctl leave` there."},
    // The primary cannot commit, but no standby takes over.
    {"sick-primary-stays",
     "Remove the obstacle that the message names, or restart that container."},
    // The nodes are electing a primary, or creating the database.
    {"no-primary", "Wait half a minute, then read Patroni's log."},
    // That node starts, clones or catches up, so it is not a synchronous standby yet.
    {"not-confirming", "Wait, and stop no other node."},
    // An eviction has too few votes, or a voter that still reaches the member has vetoed it.
    {"ballot-failed",
     "Start the voters that are missing, or repair the links that `fluxpgctl matrix` shows."},
    // The Flux API, or the names in `NODES`, have given no usable answer for three minutes.
    {"no-list", "Check that this node reaches the Flux API, or resolves the names in NODES."},
    // etcd has fewer voters than it should. A new node becomes a voter by itself.
    {"too-few-voters", "Add a node."},
    // That standby's PostgreSQL or disk does not work. The message names the cause.
    {"standby-fails", "Remove the cause on that node."},
    // That node does not work as a standby, and makes no progress. It [repairs
    // itself](../internals/protocols/repair.md), unless the cause lies outside the node.
    {"standby-stuck", "Wait for the node's repair, or remove the cause that the message names."},
    // A process is suspended by SIGSTOP or a debugger. A standby [deals with
    // it](../internals/protocols/repair.md#first-aid) after a minute, but on the primary it needs
    // your SIGCONT. For the process of a single session, this is only a warning.
    {"process-stopped", "Let that process continue, or restart the container."},
    // That node's disk is full. The message says what fills it, and how much to free.
    {"disk-full", "Free space on that node."},
    // A changed password waits until all nodes have it, or PostgreSQL has refused it.
    {"password-not-applied",
     "Give all nodes the same value, and remove the cause that the message names."},
    // `ALTER ROLE` has set a password that differs from the variable's.
    {"password-differs", "Give the role the variable's password, or change the variable."},
    // The nodes restart their programs, one node at a time, for a [new
    // secret](../tasks/change-secrets.md).
    {"secret-changes", "Wait, and stop no node."},
    // The node cannot save its secrets, because it cannot write to its etcd volume.
    {"secrets-not-saved", "Repair this node's etcd volume."},
    // The standbys have no usable copy of that [replication slot](../tasks/change-data-capture.md)
    // yet, so a failover would lose it.
    {"slot-not-copied", "Let the slot's consumer confirm changes."},
    // PostgreSQL was started by hand without [fluxpg's
    // module](../internals/architecture.md#the-container). The node restarts PostgreSQL once, but
    // not during `patronictl pause`.
    {"module-missing", "Wait for that server's restart, or run `patronictl resume`."},
    // The [connection pool](ports.md#the-pool) does not work.
    {"pool-fails", "Remove the cause that the message names."},
    // The role `replicator` or `rewind` was changed, and PostgreSQL refuses to undo the change.
    {"roles-not-kept", "Remove the cause that the message names."},
    // The node has tried its [repairs](../internals/protocols/repair.md) without success.
    // `patronictl reinit` clones the database again.
    {"remedy-failed", "Remove the cause on that node. fluxpg does not try again."},
    // That node has damaged pages, and [repairs them](health.md#damaged-pages) from an intact copy.
    // An unlogged table has no copy, so you must truncate it.
    {"pages-damaged", "Wait for the node's repair. Check its disk."},
    // The data is damaged, or cannot follow the primary. *Now* says what the
    // [repair](../internals/protocols/repair.md) waits for. If no healthy node is left, [recover by
    // hand](../tasks/recover.md#damaged-data-without-a-healthy-cluster).
    {"data-damaged", "Wait for the node's repair. Check its disk."},
    // etcd or PostgreSQL does not start, and new data would not help. The cause is a password, a
    // setting, a version, or something that the machine lacks.
    {"program-fails", "Remove the cause that the quoted error names."},
    // supervisord does not answer, so the daemon cannot control the other programs.
    {"supervisord-silent", "Restart this container."},
    // The node keeps former etcd data in `/var/lib/etcd`. It can keep only ten such folders.
    {"old-etcd-copies", "Delete the old copies of etcd's data that you do not need."},
    // This image lacks the major version of PostgreSQL that the data needs.
    {"other-version", "Use the image that wrote the data."},
    // The daemon cannot write `/etc/hosts`, which resolves the nodes' names.
    {"hosts-file", "Let fluxpgd write that file."},
    // HAProxy does not run, or refuses its configuration.
    {"proxy-fails", "Read HAProxy's log on this node."},
    // A secret can be guessed, or is visible in the app's public specification. See [Change
    // secrets](../tasks/change-secrets.md).
    {"weak-secret", "Change that secret, and keep it out of the app's specification."},
    // An entry of `NODES` is wrong, or its node does not answer. Behind NAT, a node learns its
    // address only when a second node runs.
    {"list-flaw", "Correct NODES, or start that node."},
    // The database has another system identifier than `EXPECTED_POSTGRES_SYSTEM_ID`, for example
    // after a major upgrade. It is used anyway.
    {"unexpected-database", "Check that this is the right database, and correct the variable."},
    // Other nodes cannot reach a port of that node. Noticing it takes up to a minute, or six for a
    // port of etcd.
    {"port-closed", "Open that port, or correct the host's port mapping."},
    // That node's [port](health.md#the-ports) leads to no server, or to the wrong server. Check
    // that the node reaches the primary's port 8008.
    {"port-fails",
     "Connect through another node, and read the logs of HAProxy and PgBouncer on this one."},
    // Backups [fail](backups.md#when-the-repository-fails), or a restore [is incomplete or has
    // subscriptions](backups.md#what-a-restore-brings-back). A restore that is still running has
    // this code, too, and only needs time.
    {"backups-fail", "Remove the cause that the message names."},
    // An [import](import.md#if-something-fails) cannot replicate from its source. The cluster keeps
    // trying, unless the message names a command.
    {"import-fails", "Remove the cause that the message names, or run `fluxpgctl import cancel`."},
    // An import replicates from its source, so this database takes no writes yet. The message also
    // names tables whose changes do not arrive.
    {"import-follows", "Stop the application's writes, then run `fluxpgctl import finish`."},
    // The source of an import [has taken writes](import.md#writes-after-the-copy) that this
    // database lacks.
    {"import-outdated",
     "Keep the source. Import again, or copy the changes and run `fluxpgctl import acknowledge`."},
    // The import [could not carry something over](import.md#what-could-not-be-carried-over).
    {"import-incomplete",
     "Read `fluxpgctl import report`, then run `fluxpgctl import acknowledge`."},
    // The [import](import.md#what-arrives) has changed or left out something.
    {"import-report", "Read `fluxpgctl import report`, then remove IMPORT_FROM."},
    // The major upgrade [was abandoned](../tasks/major-upgrade.md#if-it-fails). This is an error
    // while a node cannot move or delete its files; that node tries again every 5 s.
    {"upgrade-failed",
     "Remove the cause that the message names, then run `fluxpgctl upgrade retry`."},
    // The [rehearsal](../tasks/major-upgrade.md#rehearse) of the major upgrade has failed, and
    // nothing was stopped.
    {"upgrade-refused",
     "Remove the causes that `fluxpgctl upgrade check` names. The primary rehearses again within "
     "ten minutes."},
    // A [nightly dump](dumps.md) has failed, does not fit, is damaged, or is overdue.
    {"dumps-fail",
     "Remove the cause that the message names. The nodes try again, and keep their older dumps."},
    // Within the last day, a node has given up [its last way back](health.md#the-last-way-back) for
    // the sake of writes.
    {"way-back-lost",
     "If you need earlier data, extract it now on a node that still has it. Then free space, or "
     "enlarge the disks."},
    // [Your certificate](../tasks/connect.md#your-own-certificate) does not work, or expires within
    // 14 days.
    {"own-certificate", "Give this node a valid certificate with its key."},
    // Subscriptions, jobs and alerts are off in a [restored
    // cluster](../tasks/restore-everything.md#a-second-cluster-beside-the-first). If the original
    // cluster is gone, they come on by themselves.
    {"restored-copy",
     "Run `fluxpgctl backup activate` if this cluster is to replace the one that it was restored "
     "from."},
    // The database is approaching transaction ID wraparound, and will refuse writes.
    {"ids-run-out",
     "End the transaction or slot that holds the ids back, then run VACUUM (FREEZE) in that "
     "database."},
    // The slot of an absent standby keeps `VACUUM` from removing dead rows. The message says how to
    // drop the slot.
    {"slot-holds-rows", "Bring that standby back, or drop its slot."},
    // A new image sorts text differently, so indexes may miss rows.
    {"collation-changed", "Run the commands in the message."},
    // In the last day, the kernel has killed a process for lack of memory.
    {"out-of-memory", "Give the node more memory, or lower work_mem and the number of sessions."},
    // For 5 s, the primary has had ten or more computing sessions for each core. It [stays the
    // primary](health.md#sick-or-busy), but is slow.
    {"primary-busy",
     "Find the costly statements in pg_stat_activity, or give the nodes more cores."},
    // That node's pool has reached its limit of [pinned clients](ports.md#pinned-clients), and
    // refuses to pin another. Session state pins a client: advisory locks, temporary tables,
    // cursors and `LISTEN`.
    {"pool-pinned", "Raise max_connections, or let fewer clients hold such state at a time."},
    // The database has unlogged tables, which a switchover or failover [empties](guarantees.md).
    {"unlogged-tables", "Make the tables logged, unless they may become empty."},
    // Less than a tenth of that node's disk is free. Writes are refused when it is full.
    {"disk-low", "Free space, or enlarge the disk."},
    // The node keeps a [former database](../tasks/recover.md#a-database-with-commits-of-its-own),
    // which may have commits that the cluster lacks.
    {"own-commits-kept", "Dump what you need from that database, and then delete its folder."},
    // A variable is misspelt, or has no effect any more.
    {"variable-unused", "Correct or remove that variable."},
    // A variable differs between the nodes.
    {"variable-differs", "Give all nodes the same value."},
    // A setting of PostgreSQL is too low for the [number of nodes](postgresql.md#large-clusters).
    // The message names the value that is needed.
    {"setting-too-low",
     "Raise the setting in POSTGRES_SETTINGS, unless a restart for it is pending."},
    // A changed setting needs a restart of PostgreSQL. *Now* on the primary says what the restart
    // waits for.
    {"restart-pending", "Wait, or remove the obstacle that the message names."},
    // Patroni's configuration has a value that differs from `POSTGRES_SETTINGS`.
    {"setting-overridden", "Undo the value that overrides POSTGRES_SETTINGS."},
    // A logical [replication slot](../tasks/change-data-capture.md) was invalidated, or would not
    // survive a failover.
    {"slot-unprotected", "Make the slot again, with the option failover."},
    // The node cannot use the [webhook](../tasks/monitor.md#alerts).
    {"no-alerts", "Correct ALERT_WEBHOOK, and run `fluxpgctl alert test`."},
    // The node cannot listen on its port for metrics.
    {"no-metrics", "Choose another METRICS_PORT."},
    // That node's image has an [older version](../tasks/update.md#when-debian-changes) of a program
    // than Debian had at the time of the build.
    {"image-lacks-fixes", "Build the image from a newer release of fluxpg."},
};

// A code that is not in the list does not compile.
class Code {
 public:
  consteval Code(const char* code) {  // NOLINT(google-explicit-constructor): callers write the code
    while (std::string_view(kProblemKinds[index_].code) != code)
      ++index_;
  }
  static std::optional<Code> named(std::string_view text) {
    Code code = "starting";
    for (code.index_ = 0; code.index_ < std::size(kProblemKinds); ++code.index_) {
      if (code.text() == text)
        return code;
    }
    return std::nullopt;
  }
  const char* text() const { return kProblemKinds[index_].code; }
  const char* remedy() const { return kProblemKinds[index_].remedy; }
  auto operator<=>(const Code&) const = default;

 private:
  std::size_t index_ = 0;
};

// A warning leaves the cluster healthy, an error makes it degraded, and only a lost majority is
// critical.
enum class Severity : std::uint8_t {
  kWarning,
  kError,
  kCritical
};
inline const char* to_text(Severity severity) {
  return name_of(severity, {"warning", "error", "critical"});
}

struct Problem {
  Code code;
  std::string node;  // the name of the one that it is about; empty: the cluster
  std::string text;  // one sentence
  Severity severity = Severity::kError;
  std::string subject = {};  // tells problems of one code and node apart, such as two variables
  bool operator==(const Problem&) const = default;

  // Stays the same while the sentence changes, and on every node that sees the problem.
  std::string id() const { return code.text() + (" " + node) + " " + subject; }
};

inline std::string with_code(const Problem& problem) {
  return problem.text + " [" + problem.code.text() + "]";
}

inline Problem remedy_failed(const std::string& node, const std::string& reason) {
  return {"remedy-failed", node, node + " needs an operator, because " + reason, Severity::kError,
          reason};
}

inline Problem standby_stuck(const std::string& node, const std::string& trouble) {
  return {"standby-stuck", node, "PostgreSQL on " + node + " " + trouble};
}

// The agent sees this in Patroni's keys, and the daemon may know the reason.
inline Problem not_confirming(const std::string& node, const std::string& reason) {
  return {"not-confirming", node,
          "PostgreSQL on " + node + " does not confirm commits yet" +
              (reason.empty() ? "" : ": " + reason) +
              ". Stop no other node now, or writes may stop for seconds"};
}

}  // namespace fluxpg::supervisor
