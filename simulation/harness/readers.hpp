// Clients that read at every node. Rows must not vanish, and no port of the primary may give an old
// value.
#pragma once

#include <atomic>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "simulation/harness/containers/postgres.hpp"
#include "simulation/harness/result.hpp"
#include "simulation/harness/writers.hpp"

namespace fluxpg::harness {

class Readers {
 public:
  Readers(const Machines& machines, const Writers& writers);
  ~Readers() { stop(); }
  Readers(const Readers&) = delete;
  Readers& operator=(const Readers&) = delete;
  void stop();

  // Moves the counts and violations since the last call into the result. A read may lack a row that
  // the cluster has given up.
  void hand_over(Result& result, const std::set<RowId>& given_up);

 private:
  // One for each node and port.
  struct Reader {
    std::size_t node = 0;
    int port = 0;
    std::size_t answers = 0;
    std::vector<std::pair<SteadyTime, RowId>> old =
        {};  // when a read began, and the row that it lacked
  };

  void run(Reader& reader);
  // Both return false if the session is lost.
  bool read_last_row(Reader& reader, Session& session);
  bool count_rows(const Reader& reader, Session& session, std::uint64_t& seen);

  const Machines& machines_;
  const Writers& writers_;
  std::atomic<bool> ended_{false};
  std::mutex mutex_;  // guards the readers' counts, and the violations
  std::vector<Reader> readers_;
  std::vector<std::string> violations_;
  std::vector<std::thread> threads_;
};

}  // namespace fluxpg::harness
