#include "simulation/harness/readers.hpp"

#include "base/ids.hpp"
#include "simulation/harness/containers/postgres.hpp"

namespace fluxpg::harness {

namespace {
constexpr Duration kBetweenReads = milliseconds(100);
constexpr Duration kReadPatience = seconds(2);
}  // namespace

Readers::Readers(const Machines& machines, const Writers& writers)
    : machines_(machines), writers_(writers) {
  for (std::size_t node = 0; node < machines.size(); ++node)
    threads_.emplace_back([this, node] { read(node); });
}

void Readers::stop() {
  ended_ = true;
  for (std::thread& thread : threads_)
    thread.join();
  threads_.clear();
}

void Readers::read(std::size_t node) {
  const std::string question =
      "SELECT pg_is_in_recovery(), count(*) FROM " + std::string(Writers::kTable);
  std::optional<Session> session;
  std::uint64_t seen = 0;  // rows that this session has seen
  std::optional<SteadyTime> stale_since;
  for (; !ended_; std::this_thread::sleep_for(kBetweenReads)) {
    if (!session)
      session = machines_[node].init == 0 ? std::nullopt
                                          : Session::open(machines_[node].address(), kReadPatience),
      seen = 0;
    if (!session)
      continue;
    const SteadyTime asked = std::chrono::steady_clock::now();
    const auto primary = writers_.primary();
    const Answer answer = session->ask(question, kReadPatience);
    if (answer.lost)
      session.reset();
    const bool stale = answer.ok && answer.rows[0][0] == "f" && primary && *primary != node;
    const std::lock_guard lock(mutex_);
    if (stale && stale_since)
      stale_ += asked - *stale_since;
    stale_since = stale ? std::optional(asked) : std::nullopt;
    if (!answer.ok)
      continue;
    const std::uint64_t rows = number_from_decimal(answer.rows[0][1]).value_or(0);
    if (rows < seen) {
      violations_.push_back("a session at " + machines_[node].name + " saw " +
                            std::to_string(seen) + " rows, and then only " + std::to_string(rows));
    }
    seen = rows;
  }
}

std::vector<std::string> Readers::violations() const {
  const std::lock_guard lock(mutex_);
  return violations_;
}

Duration Readers::stale() const {
  const std::lock_guard lock(mutex_);
  return stale_;
}

}  // namespace fluxpg::harness
