// The nightly dumps of the simulated nodes, and the invariant about their deletion.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace health = supervisor::health;

namespace {
constexpr Duration kSimulatedNight = seconds(40);
constexpr Duration kDumpTaskTakes = seconds(3);
constexpr std::ptrdiff_t kPromisedCopies = 5;
constexpr std::uint64_t kOneRunOfThese = 4;  // has dumps. They would slow all runs down
}  // namespace

supervisor::DumpSettings Replication::dump_settings() const {
  return {seen_.options().seed % kOneRunOfThese == 0, kSimulatedNight};
}

void Replication::dump_and_grow(std::uint64_t dump, std::uint64_t growth) {
  dump_bytes_ = dump;
  const health::DumpTime time = health::dump_time(seen_.true_time());
  for (Node& node : nodes_) {
    if (dump != 0)  // the daemon takes no empty file for a dump
      node.room.dumps = {{{time, dump}}, 0, {{time, {time}}}};
    node.room.grows_to = growth;
  }
}

void Replication::perform(std::size_t host, const supervisor::RunDumpTask& task) {
  const health::DumpTime now = health::dump_time(seen_.clocks(host).wall);
  const health::DumpTime dump = task.kind == supervisor::RunDumpTask::Kind::kMake ? now : task.dump;
  health::DumpFiles& files = nodes_[host].room.dumps;
  if (nodes_[host].role == Role::kDown)
    return tell_agent(host, soon(), supervisor::DumpTaskEnded{"PostgreSQL is down"});
  if (task.kind != supervisor::RunDumpTask::Kind::kVerify)
    files.whole[dump] = dump_bytes_;
  files.notes[dump] = {now};
  tell_agent(host, kDumpTaskTakes, supervisor::DumpTaskEnded{});
}

// GiveUpWayBack follows the loss of the last dump, and is judged by the same disk. So the files go
// a moment later.
void Replication::perform(std::size_t host, const supervisor::DeleteDumps& order) {
  using Why = supervisor::DeleteDumps::Why;
  const health::Dumps& whole = nodes_[host].room.dumps.whole;
  const auto goes = [&order](const auto& dump) {
    return std::ranges::contains(order.dumps, dump.first);
  };
  if (order.why != Why::kLastWayBack && !whole.empty() && std::ranges::all_of(whole, goes)) {
    const auto has_newer = [newest = whole.rbegin()->first](const Node& other) {
      return other.room.dumps.whole.upper_bound(newest) != other.room.dumps.whole.end();
    };
    if (order.why == Why::kExpired && std::ranges::count_if(nodes_, has_newer) >= kPromisedCopies)
      sim_.excuse("dumps-left-to-others");
    else
      sim_.violate("last-dump-stays", seen_.host(host).name + " deletes its last dump");
  }
  sim_.count(order.why == Why::kExpired ? "happened: a dump expired"
                                        : "happened: a dump made room");
  sim_.at(milliseconds(10), [this, host, order] {
    for (const health::DumpTime dump : order.dumps)
      nodes_[host].room.dumps.whole.erase(dump);
  });
}

}  // namespace fluxpg::simulation
