#include "simulation/harness/cross_readers.hpp"

#include <array>
#include <utility>

namespace fluxpg::harness {

namespace {

constexpr Duration kBetweenCrossReads = milliseconds(50);
constexpr Duration kLoginPatience = seconds(2);
// Longer than a pause, so that the first answer of a node that wakes up is judged.
constexpr Duration kAnswerPatience = seconds(35);
constexpr std::size_t kOldReadsNamed = 3;
// A planned switchover waits for open transactions, and no row comes meanwhile. So a transaction of
// this age waits for no more rows.
constexpr Duration kLongestTransaction = milliseconds(500);

// The statements of a transaction after its BEGIN. kRead waits for another client's commit, and
// reads its row.
constexpr const char* kRead = nullptr;
constexpr const char* kSetLocal = "SET LOCAL work_mem = '5MB'";
constexpr const char* kMove = "SELECT pg_backend_pid()";  // only the primary answers this
using Steps = std::array<const char*, 5>;
constexpr std::array kTransactions = {
    Steps{kRead, kRead, kRead, kRead, kRead},
    Steps{kRead, "SAVEPOINT a", kRead, "ROLLBACK TO a", kRead},
    Steps{kSetLocal, kRead, kRead, kRead, kRead},
    Steps{kRead, kRead, kMove, kRead, kRead},
    Steps{"SAVEPOINT a; SET LOCAL work_mem = '6MB'", kRead, kMove, "ROLLBACK TO a", kRead},
};

// The setting is NULL on an image without the router, where the primary answers.
std::string question_about(const RowId& row) {
  return "SELECT count(*), current_setting('fluxpg.server', true) FROM " +
         std::string(Writers::kTable) + " WHERE writer = " + std::to_string(row.first) +
         " AND number = " + std::to_string(row.second);
}

}  // namespace

CrossReaders::CrossReaders(const Machines& machines, const Writers& direct)
    : machines_(machines), direct_(direct) {
  for (std::size_t node = 0; node < machines.size(); ++node) {
    readers_.push_back({.node = node, .in_transactions = false});
    readers_.push_back({.node = node, .in_transactions = true});
  }
  for (Reader& reader : readers_)
    threads_.emplace_back([this, &reader] { run(reader); });
}

CrossReaders::~CrossReaders() {
  {
    const std::lock_guard lock(mutex_);
    ended_ = true;
  }
  announced_.notify_all();
  for (std::thread& thread : threads_)
    thread.join();
}

void CrossReaders::announce(const Acknowledged& row) {
  const std::lock_guard lock(mutex_);
  for (Reader& reader : readers_) {
    if (reader.node != row.node)
      reader.unread = row;
  }
  announced_.notify_all();
}

std::optional<Acknowledged> CrossReaders::next_row(Reader& reader,
                                                   std::optional<SteadyTime> deadline) {
  std::this_thread::sleep_for(kBetweenCrossReads);
  std::unique_lock lock(mutex_);
  reader.unread.reset();  // a fresh row is the harder test
  const auto has_news = [&] { return ended_ || reader.unread; };
  // A wait until SteadyTime::max() can overflow in the C++ library, and then spins.
  if (deadline)
    announced_.wait_until(lock, *deadline, has_news);
  else
    announced_.wait(lock, has_news);
  return ended_ ? std::nullopt : std::exchange(reader.unread, std::nullopt);
}

void CrossReaders::run(Reader& reader) {
  std::optional<Session> session;
  std::size_t transactions = 0;
  while (const auto row = next_row(reader)) {
    if (!session) {
      const auto& machine = machines_[reader.node];
      if (machine.init != 0)
        session = Session::open(machine.address(), kLoginPatience, Ports::kPool);
    } else if (reader.in_transactions) {
      // This row only shows that commits go on. The transaction reads rows that are acknowledged
      // after its BEGIN.
      if (!run_transaction(reader, *session, transactions))
        session.reset();
      ++transactions;
    } else if (read(reader, *session, *row).lost) {
      session.reset();
    }
  }
}

bool CrossReaders::run_transaction(Reader& reader, Session& session, std::size_t number) {
  if (!session.ask("BEGIN ISOLATION LEVEL READ COMMITTED", kAnswerPatience).ok)
    return false;
  const SteadyTime deadline = std::chrono::steady_clock::now() + kLongestTransaction;
  for (const char* step : kTransactions.at(number % kTransactions.size())) {
    if (step != kRead) {
      if (!session.ask(step, kAnswerPatience).ok)
        return false;
      continue;
    }
    const auto row = next_row(reader, deadline);
    if (!row)
      break;
    if (!read(reader, session, *row).ok)
      return false;
  }
  return session.ask("COMMIT", kAnswerPatience).ok;
}

Answer CrossReaders::read(const Reader& reader, Session& session, const Acknowledged& row) {
  const bool at_standby = direct_.primary() != reader.node;
  const SteadyTime asked = std::chrono::steady_clock::now();
  Answer answer = session.ask(question_about(row.row), kAnswerPatience);
  const bool local = answer.ok && answer.rows.at(0).at(1) == "standby";
  const ReadShare one{1, local ? 1U : 0U};
  const std::lock_guard lock(mutex_);
  // Some transactions move to the primary on purpose, so only single reads count for the share that
  // must be local.
  if (at_standby && !reader.in_transactions)
    recent_ += one;
  if (!answer.ok)
    return answer;
  counts_.answered += one;
  if (reader.in_transactions)
    counts_.in_transactions += one;
  if (answer.rows.at(0).at(0) == "0")
    old_.push_back({reader.node, row, asked, local, reader.in_transactions});
  return answer;
}

void CrossReaders::note_calm(bool calm) {
  const std::lock_guard lock(mutex_);
  if (calm_ && calm)
    counts_.calm += recent_;
  recent_ = {};
  calm_ = calm;
}

void CrossReaders::hand_over(Result& result) {
  const std::lock_guard lock(mutex_);
  CrossReads counts = std::exchange(counts_, {});
  for (const OldRead& read : std::exchange(old_, {})) {
    if (++counts.old <= kOldReadsNamed) {
      result.violations.push_back(
          "an old value: at " + machines_[read.node].name + " the " +
          (read.local ? "standby" : "primary") + " lacked a row that was acknowledged at " +
          machines_[read.row.node].name + " " + std::to_string(to_ms(read.asked - read.row.at)) +
          " ms before the read began" + (read.in_transaction ? ", inside a transaction" : ""));
    }
  }
  result.cross_reads = counts;
}

}  // namespace fluxpg::harness
