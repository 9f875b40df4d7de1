// One PostgreSQL session. Every wait has a deadline, after which the socket is closed.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "simulation/harness/containers/machines.hpp"

struct pg_conn;

namespace fluxpg::harness {

struct Answer {
  bool ok = false;  // PostgreSQL did it, and gave no warning
  // No answer in time, or the connection closed; the statement may have taken effect.
  bool lost = false;
  std::string code;     // SQLSTATE of an error
  std::string message;  // of an error or a warning
  std::vector<std::vector<std::string>> rows;
};

class Session {
 public:
  // Nullopt if no session opens in time.
  static std::optional<Session> open(const std::string& address, Duration deadline,
                                     int port = Ports::kPostgres);
  Answer ask(const std::string& statement, Duration deadline);
  // Like a driver with a timeout: cancels the statement if it takes longer than that, and waits on
  // until the deadline.
  Answer ask_with_timeout(const std::string& statement, Duration timeout, Duration deadline);

 private:
  Answer receive(Duration deadline);
  struct Close {
    void operator()(pg_conn* connection) const;
  };
  explicit Session(pg_conn* connection);
  std::unique_ptr<pg_conn, Close> connection_;
  std::unique_ptr<std::string> warning_;
};

}  // namespace fluxpg::harness
