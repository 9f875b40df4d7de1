// The warnings that a cluster without faults writes, too. A message that is not named here is
// shown.
#include "supervisor/daemon/output/logs/entry.hpp"

namespace fluxpg::daemon::logs {

namespace {

struct Habit {
  std::string_view program;
  Routine routine;
  std::string_view words;
};

constexpr Routine kAlways = Routine::kAlways, kPassing = Routine::kPassing;

// The first row that matches counts.
constexpr Habit kHabits[] = {
    // Remarks on fluxpg's own configuration.
    {"etcd", kAlways, "http and grpc server on single port"},
    {"etcd", kAlways, "scheme is http or unix while"},
    {"etcd", kAlways, "simple token is not cryptographically signed"},
    {"etcd", kAlways, "ignoring common name in gRPC-gateway"},
    {"initdb", kAlways, "enabling \"trust\" authentication"},
    {"supervisord", kAlways, "without any HTTP authentication"},
    {"supervisord", kAlways, "indicating exit request"},
    {"supervisord", kAlways, "(terminated by SIGTERM)"},
    // At a stop, etcd only gets the time to hand over.
    {"supervisord", kAlways, "killing 'etcd'"},
    {"supervisord", kAlways, "stopped: etcd (terminated by SIGKILL)"},
    // HAProxy learns the role of a server from the check that fails, and fluxpgd turns servers on
    // and off.
    {"haproxy", kAlways, "Server is_"},
    {"haproxy", kAlways, "backend 'is_"},
    {"haproxy", kAlways, "maintenance"},
    // Clients that hang up.
    {"postgres", kAlways, "LOG: could not receive data from client"},
    {"postgres", kAlways, "LOG: could not send data to client"},
    {"postgres", kAlways, "LOG: could not accept SSL connection: EOF"},
    {"postgres", kAlways, "LOG: could not accept SSL connection: Connection reset"},
    {"postgres", kPassing, "FATAL: connection to client lost"},
    {"etcd", kAlways, "transport is closing"},
    // Its traceback is a message of its own.
    {"patroni", kAlways, "Exception happened during processing of request"},
    {"patroni", kPassing, "BrokenPipeError"},
    {"patroni", kPassing, "ConnectionResetError"},
    {"patroni", kPassing, "SSLEOFError"},
    {"etcd", kPassing, "endpoint; error=EOF"},
    {"etcd", kPassing, "endpoint; error=read tcp"},
    // A read takes a round trip to the leader, which may be far away.
    {"etcd", kAlways, "prefix=read-only range"},
    // etcd tells of a slow request twice, and of a silent peer in many ways. fluxpgd names that
    // node.
    {"etcd", kAlways, "request stats"},
    {"etcd", kAlways, "use of closed network connection"},
    {"etcd", kAlways, "TCP streaming connection with remote peer"},
    {"etcd", kAlways, "failed to get version"},
    {"etcd", kAlways, "(context canceled)"},
    {"etcd", kPassing, "failed to find local node"},
    {"etcd", kPassing, "failed to find remote peer in cluster"},
    {"etcd", kPassing, "failed to reach the peer URL"},
    {"etcd", kPassing, "prober detected unhealthy status"},
    {"etcd", kPassing, "dropped internal Raft message"},
    {"etcd", kPassing, "took too long"},
    {"etcd", kPassing, "ignored out-of-date read index"},
    // Starts, stops and changes of the primary.
    {"postgres", kAlways, "LOG: background worker \"logical replication launcher\""},
    {"postgres", kAlways, "terminating walreceiver process due to administrator command"},
    // Fluxpgd keeps this standby from a dead primary, and has said so.
    {"postgres", kAlways, "(255.255.255.255)"},
    {"postgres", kAlways, "specified neither \"primary_conninfo\""},
    {"postgres", kPassing, "LOG: record with incorrect prev-link"},
    {"postgres", kPassing, "FATAL: the database system is "},
    {"postgres", kPassing, "replication slot \"node_"},
    {"patroni", kPassing, "watchprefix failed"},
    {"patroni", kPassing, "Retry got exception"},
};

}  // namespace

Routine routine_of(const Entry& entry) {
  if (entry.level < Level::kWarning)
    return Routine::kAlways;
  const std::string& gist = entry.text.starts_with("Traceback ") && !entry.further.empty()
                                ? entry.further.back()
                                : entry.text;
  for (const Habit& habit : kHabits) {
    if (habit.program == entry.program && mentions(gist, {habit.words}))
      return habit.routine;
  }
  return Routine::kNo;
}

}  // namespace fluxpg::daemon::logs
