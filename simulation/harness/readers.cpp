#include "simulation/harness/readers.hpp"

#include <algorithm>
#include <utility>

#include "base/ids.hpp"

namespace fluxpg::harness {

namespace {
constexpr Duration kBetweenReads = milliseconds(100);
// After this time the client opens a new session. So a primary that lets an open session wait is
// also asked in new ones.
constexpr Duration kReadPatience = seconds(2);
}  // namespace

Readers::Readers(const Machines& machines, const Writers& writers)
    : machines_(machines), writers_(writers) {
  for (std::size_t node = 0; node < machines.size(); ++node) {
    for (const int port : {Ports::kPostgres, Ports::kPrimary, Ports::kPool})
      readers_.push_back({.node = node, .port = port});
  }
  for (Reader& reader : readers_)
    threads_.emplace_back([this, &reader] { run(reader); });
}

void Readers::stop() {
  ended_ = true;
  for (std::thread& thread : threads_)
    thread.join();
  threads_.clear();
}

void Readers::run(Reader& reader) {
  const auto& machine = machines_[reader.node];
  for (; !ended_; std::this_thread::sleep_for(kBetweenReads)) {
    if (machine.init == 0 || !writers_.last())
      continue;
    auto session = Session::open(machine.address(), kReadPatience, reader.port);
    std::uint64_t seen = 0;  // rows that this session has seen
    while (!ended_ && session && read_last_row(reader, *session)) {
      if (reader.port == Ports::kPostgres && !count_rows(reader, *session, seen))
        break;
      std::this_thread::sleep_for(kBetweenReads);
    }
  }
}

bool Readers::read_last_row(Reader& reader, Session& session) {
  const RowId last = writers_.last().value_or(Acknowledged{}).row;
  // A standby may be behind at its own port. The other two ports must not lead to one.
  const std::string may_be_old = reader.port == Ports::kPostgres ? "pg_is_in_recovery()" : "false";
  const std::string question = "SELECT " + may_be_old + " OR EXISTS (SELECT FROM " +
                               Writers::kTable + " WHERE writer = " + std::to_string(last.first) +
                               " AND number = " + std::to_string(last.second) + ")";
  const SteadyTime asked = std::chrono::steady_clock::now();
  const Answer answer = session.ask(question, kReadPatience);
  if (!answer.ok)
    return !answer.lost;
  const std::lock_guard lock(mutex_);
  ++reader.answers;
  if (answer.rows.at(0).at(0) == "f")
    reader.old.emplace_back(asked, last);
  return true;
}

bool Readers::count_rows(const Reader& reader, Session& session, std::uint64_t& seen) {
  const Answer answer =
      session.ask("SELECT count(*) FROM " + std::string(Writers::kTable), kReadPatience);
  if (!answer.ok)
    return !answer.lost;
  const std::uint64_t rows = number_from_decimal(answer.rows.at(0).at(0)).value_or(0);
  if (rows < seen) {
    const std::lock_guard lock(mutex_);
    violations_.push_back("a session at " + machines_[reader.node].name + " saw " +
                          std::to_string(seen) + " rows, and then only " + std::to_string(rows));
  }
  seen = rows;
  return true;
}

void Readers::hand_over(Result& result, const std::set<RowId>& given_up) {
  const std::lock_guard lock(mutex_);
  for (const std::string& violation : std::exchange(violations_, {}))
    result.violations.push_back(violation);
  for (Reader& reader : readers_) {
    result.reads += std::exchange(reader.answers, 0);
    auto old = std::exchange(reader.old, {});
    std::erase_if(old, [&given_up](const auto& read) { return given_up.contains(read.second); });
    if (old.empty())
      continue;
    const Duration span = old.back().first - old.front().first;
    result.old_values += old.size();
    result.stale_reads = std::max(result.stale_reads, span);
    result.violations.push_back("an old value: at port " + std::to_string(reader.port) + " of " +
                                machines_[reader.node].name + ", " + std::to_string(old.size()) +
                                " reads within " + in_seconds(span) +
                                " lacked a row that was acknowledged before they began");
  }
}

}  // namespace fluxpg::harness
