#include "simulation/harness/cross_readers.hpp"

#include <set>
#include <utility>

#include "simulation/containers/postgres.hpp"

namespace fluxpg::harness {

namespace {

constexpr Duration kBetweenCrossReads = milliseconds(50);
constexpr Duration kLoginPatience = seconds(2);
// Longer than a pause, so that the first answer of a node that wakes up is judged.
constexpr Duration kAnswerPatience = seconds(35);
constexpr std::size_t kOldReadsNamed = 3;

// The setting is NULL on an image without the router, where the primary answers.
std::string question_about(const RowId& row) {
  return "SELECT count(*), current_setting('fluxpg.server', true) FROM " + std::string(Writers::kTable) +
         " WHERE writer = " + std::to_string(row.first) + " AND number = " + std::to_string(row.second);
}

}  // namespace

CrossReaders::CrossReaders(const Machines& machines, const Writers& direct)
    : machines_(machines), direct_(direct), unread_(machines.size()) {
  for (std::size_t node = 0; node < machines.size(); ++node) threads_.emplace_back([this, node] { read(node); });
}

CrossReaders::~CrossReaders() {
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
  }
  announced_.notify_all();
  for (std::thread& thread : threads_) thread.join();
}

void CrossReaders::announce(const Acknowledged& row) {
  const std::lock_guard lock(mutex_);
  for (std::size_t node = 0; node < unread_.size(); ++node) {
    if (node != row.node) unread_[node] = row;
  }
  announced_.notify_all();
}

std::optional<Acknowledged> CrossReaders::next_row(std::size_t node) {
  std::this_thread::sleep_for(kBetweenCrossReads);
  std::unique_lock lock(mutex_);
  unread_[node].reset();  // a fresh row is the harder test
  announced_.wait(lock, [&] { return ended_ || unread_[node]; });
  return ended_ ? std::nullopt : std::exchange(unread_[node], std::nullopt);
}

void CrossReaders::read(std::size_t node) {
  std::optional<Session> session;
  while (const auto row = next_row(node)) {
    if (!session) {
      if (machines_[node].init != 0) session = Session::open(machines_[node].address(), kLoginPatience, Ports::kPool);
      continue;
    }
    const bool at_standby = direct_.primary() != node;
    const SteadyTime asked = std::chrono::steady_clock::now();
    const Answer answer = session->ask(question_about(row->row), kAnswerPatience);
    if (answer.lost) session.reset();
    const bool local = answer.ok && answer.rows.at(0).at(1) == "standby";
    const std::lock_guard lock(mutex_);
    if (at_standby) recent_ += {1, local ? 1U : 0U};
    if (!answer.ok) continue;
    counts_.answered += {1, local ? 1U : 0U};
    if (answer.rows.at(0).at(0) == "0") old_.push_back({node, *row, asked, local});
  }
}

void CrossReaders::note_calm(bool calm) {
  const std::lock_guard lock(mutex_);
  if (calm_ && calm) counts_.calm += recent_;
  recent_ = {};
  calm_ = calm;
}

bool CrossReaders::primary_has_changed() const {
  std::set<std::size_t> primaries;
  for (const Acknowledged& row : direct_.acknowledged()) {
    if (row.at < handed_over_) primaries.clear();
    primaries.insert(row.node);
  }
  return primaries.size() > 1;
}

// An answer does not say which primary gave it. If the present one lacked the row, the final check finds that.
void CrossReaders::hand_over(Result& result) {
  const bool replaced = primary_has_changed();
  handed_over_ = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  CrossReads counts = std::exchange(counts_, {});
  for (const OldRead& read : std::exchange(old_, {})) {
    if (!read.local && replaced) {
      ++counts.excused;
    } else if (++counts.old <= kOldReadsNamed) {
      result.violations.push_back("an old value: at " + machines_[read.node].name + " the " + (read.local ? "standby" : "primary") +
                                  " lacked a row that was acknowledged at " + machines_[read.row.node].name + " " +
                                  std::to_string(to_ms(read.asked - read.row.at)) + " ms before the read began");
    }
  }
  result.cross_reads = counts;
}

}  // namespace fluxpg::harness
