// Clients that write rows at every node, and remember which rows were acknowledged.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "base/time.hpp"
#include "simulation/harness/containers/machines.hpp"

namespace fluxpg::harness {

using SteadyTime = std::chrono::steady_clock::time_point;

// A writer and its row number. Numbers are never reused, and only an impatient client writes a row
// again that got no answer.
using RowId = std::pair<std::size_t, std::uint64_t>;

struct Acknowledged {
  SteadyTime at;
  std::size_t node = 0;  // where the client wrote it
  RowId row;
};

class Writers {
 public:
  // Called at once, in the writer's thread.
  using Listener = std::function<void(const Acknowledged&)>;

  // On Ports::kPostgres each client asks only its node's own database. On the others the clients
  // act like applications: the node's proxy leads them to the primary. Impatient ones cancel a
  // statement after a timeout, and repeat it in a new session, as the manual advises.
  Writers(const Machines& machines, int port, bool impatient = false, Listener listener = {});
  ~Writers() { stop(); }
  Writers(const Writers&) = delete;
  Writers& operator=(const Writers&) = delete;
  void stop();

  std::vector<Acknowledged> acknowledged() const;
  std::vector<SteadyTime> unanswered() const;  // writes without an answer; they may have succeeded
  // The node that acknowledged the last row, if that was less than two seconds ago.
  std::optional<std::size_t> primary() const;
  std::optional<Acknowledged> last() const;
  SteadyTime last_row() const;  // the clock's zero if there is none
  // The longest time without an acknowledged row between `begin` and `end`.
  Duration longest_outage(SteadyTime begin, SteadyTime end) const;
  // The number of whole seconds after `begin` in which a row was acknowledged.
  std::size_t seconds_with_rows(SteadyTime begin, SteadyTime end) const;

  static constexpr const char* kTable = "harness_rows";
  static constexpr const char* kNoTable = "42P01";  // PostgreSQL's error code for a missing table

 private:
  void acknowledge(std::size_t node, RowId row);
  void write(std::size_t node);
  void write_impatiently(std::size_t node);

  const Machines& machines_;
  const int port_;
  const Listener listener_;
  std::atomic<bool> ended_{false};
  mutable std::mutex mutex_;
  std::vector<Acknowledged> acknowledged_;  // sorted by time
  std::vector<SteadyTime> unanswered_;
  std::vector<std::thread> threads_;
};

}  // namespace fluxpg::harness
