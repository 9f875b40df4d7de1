#include "simulation/harness/writers.hpp"

#include "simulation/harness/containers/postgres.hpp"

namespace fluxpg::harness {

namespace {
constexpr Duration kBetweenRows = milliseconds(20);
constexpr Duration kBetweenTries = milliseconds(100);
constexpr Duration kPatience = seconds(5);  // after this time the client closes its connection
// An application does not give up by itself, so the proxy must end its session with a lost primary.
constexpr Duration kApplicationPatience = seconds(35);
constexpr Duration kDriversTimeout = milliseconds(500);
constexpr Duration kStillPrimary = seconds(2);
}  // namespace

Writers::Writers(const Machines& machines, int port, bool impatient, Listener listener)
    : machines_(machines), port_(port), listener_(std::move(listener)) {
  for (std::size_t node = 0; node < machines.size(); ++node)
    threads_.emplace_back(
        [this, node, impatient] { impatient ? write_impatiently(node) : write(node); });
}

void Writers::stop() {
  ended_ = true;
  for (std::thread& thread : threads_)
    thread.join();
  threads_.clear();
}

void Writers::acknowledge(std::size_t node, RowId row) {
  std::unique_lock lock(mutex_);
  const Acknowledged acknowledged{std::chrono::steady_clock::now(), node, row};
  acknowledged_.push_back(acknowledged);
  lock.unlock();
  if (listener_)
    listener_(acknowledged);
}

void Writers::write(std::size_t node) {
  const bool direct = port_ == Ports::kPostgres;
  const std::size_t writer = (direct ? 0 : port_ == Ports::kPool ? 3 : 1) * machines_.size() + node;
  const Duration patience = direct ? kPatience : kApplicationPatience;
  std::optional<Session> session;
  for (std::uint64_t number = 1; !ended_; ++number) {
    if (!session)
      session = machines_[node].init == 0
                    ? std::nullopt
                    : Session::open(machines_[node].address(), kPatience, port_);
    if (!session) {
      std::this_thread::sleep_for(kBetweenTries);
      continue;
    }
    const std::string values = std::to_string(writer) + ", " + std::to_string(number);
    const Answer answer =
        session->ask("INSERT INTO " + std::string(kTable) + " VALUES (" + values + ")", patience);
    if (answer.ok)
      acknowledge(node, {writer, number});
    if (answer.lost) {
      session.reset();
      const std::lock_guard lock(mutex_);
      unanswered_.push_back(std::chrono::steady_clock::now());
    }
    if (direct && answer.code == kNoTable)
      session->ask("CREATE TABLE IF NOT EXISTS " + std::string(kTable) +
                       " (writer int, number bigint, PRIMARY KEY (writer, number))",
                   kPatience);
    std::this_thread::sleep_for(answer.ok && direct ? kBetweenRows : kBetweenTries);
  }
}

void Writers::write_impatiently(std::size_t node) {
  const std::size_t writer = 2 * machines_.size() + node;
  std::optional<Session> session;
  for (std::uint64_t number = 1; !ended_; std::this_thread::sleep_for(kBetweenTries)) {
    if (!session)
      session = machines_[node].init == 0
                    ? std::nullopt
                    : Session::open(machines_[node].address(), kPatience, port_);
    if (!session)
      continue;
    const std::string values = std::to_string(writer) + ", " + std::to_string(number);
    const std::string insert =
        "INSERT INTO " + std::string(kTable) + " VALUES (" + values + ") ON CONFLICT DO NOTHING";
    if (session->ask_with_timeout(insert, kDriversTimeout, kDriversTimeout).ok) {
      acknowledge(node, {writer, number++});
    } else {
      session.reset();
    }
  }
}

std::vector<Acknowledged> Writers::acknowledged() const {
  const std::lock_guard lock(mutex_);
  return acknowledged_;
}

std::vector<SteadyTime> Writers::unanswered() const {
  const std::lock_guard lock(mutex_);
  return unanswered_;
}

std::optional<std::size_t> Writers::primary() const {
  const std::lock_guard lock(mutex_);
  if (acknowledged_.empty() ||
      std::chrono::steady_clock::now() - acknowledged_.back().at > kStillPrimary)
    return std::nullopt;
  return acknowledged_.back().node;
}

std::optional<Acknowledged> Writers::last() const {
  const std::lock_guard lock(mutex_);
  return acknowledged_.empty() ? std::nullopt : std::optional(acknowledged_.back());
}

SteadyTime Writers::last_row() const {
  const std::lock_guard lock(mutex_);
  return acknowledged_.empty() ? SteadyTime() : acknowledged_.back().at;
}

Duration Writers::longest_outage(SteadyTime begin, SteadyTime end) const {
  const std::lock_guard lock(mutex_);
  Duration longest{};
  SteadyTime last = begin;
  for (const Acknowledged& row : acknowledged_) {
    if (row.at < begin || row.at > end)
      continue;
    longest = std::max<Duration>(longest, row.at - last);
    last = row.at;
  }
  return std::max<Duration>(longest, end - last);
}

std::size_t Writers::seconds_with_rows(SteadyTime begin, SteadyTime end) const {
  const std::lock_guard lock(mutex_);
  std::set<std::int64_t> all;
  for (const Acknowledged& row : acknowledged_) {
    const std::int64_t second = to_ms(row.at - begin) / 1000;
    if (row.at >= begin && second < to_ms(end - begin) / 1000)
      all.insert(second);
  }
  return all.size();
}

}  // namespace fluxpg::harness
