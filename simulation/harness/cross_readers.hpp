// Clients that read a row through the pool as soon as it was acknowledged at another node.
#pragma once

#include <condition_variable>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "simulation/harness/containers/postgres.hpp"
#include "simulation/harness/result.hpp"
#include "simulation/harness/writers.hpp"

namespace fluxpg::harness {

class CrossReaders {
 public:
  // `direct` are the writers on each node's own PostgreSQL, which know the primary.
  CrossReaders(const Machines& machines, const Writers& direct);
  ~CrossReaders();
  CrossReaders(const CrossReaders&) = delete;
  CrossReaders& operator=(const CrossReaders&) = delete;

  // Makes each other node read this row at once, unless it is busy or has just read one.
  void announce(const Acknowledged& row);
  // Reads are between the faults if the calls before and after them both say `calm`.
  void note_calm(bool calm);
  // Moves the counts and violations since the last call into the result.
  void hand_over(Result& result);

 private:
  struct OldRead {
    std::size_t node = 0;
    Acknowledged row;
    SteadyTime asked;
    bool local = false;
    bool in_transaction = false;
  };

  // Each node has two, because a failover ends a client inside a transaction, and the other client
  // must outlast it.
  struct Reader {
    std::size_t node = 0;
    bool in_transactions = false;
    std::optional<Acknowledged> unread = {};
  };

  void run(Reader& reader);
  // False if a statement has failed, so that the transaction may still be open.
  bool run_transaction(Reader& reader, Session& session, std::size_t number);
  Answer read(const Reader& reader, Session& session, const Acknowledged& row);
  // Nullopt after the deadline, and at the end of the run.
  std::optional<Acknowledged> next_row(Reader& reader, std::optional<SteadyTime> deadline = {});

  const Machines& machines_;
  const Writers& direct_;
  std::mutex mutex_;  // guards everything below
  std::condition_variable announced_;
  bool ended_ = false;
  bool calm_ = false;
  std::vector<Reader> readers_;
  CrossReads counts_;
  ReadShare recent_;  // since the last note_calm
  std::vector<OldRead> old_;
  std::vector<std::thread> threads_;
};

}  // namespace fluxpg::harness
