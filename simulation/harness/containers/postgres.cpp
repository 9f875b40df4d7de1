#include "simulation/harness/containers/postgres.hpp"

#include <libpq-fe.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <chrono>
#include <thread>

#include "simulation/harness/containers/containers.hpp"

namespace fluxpg::harness {

namespace {

using Clock = std::chrono::steady_clock;

bool wait_for(int descriptor, short events, Clock::time_point end) {
  const auto left =
      std::chrono::duration_cast<std::chrono::milliseconds>(end - Clock::now()).count();
  pollfd wait{descriptor, events, 0};
  return left > 0 && ::poll(&wait, 1, static_cast<int>(left)) > 0;
}

// Keeps warnings. PostgreSQL also calls this for harmless notices, such as those of "CREATE TABLE
// IF NOT EXISTS".
void keep_warning(void* into, const PGresult* notice) {
  const char* severity = ::PQresultErrorField(notice, PG_DIAG_SEVERITY_NONLOCALIZED);
  if (severity != nullptr && std::string(severity) == "WARNING")
    *static_cast<std::string*>(into) = ::PQresultErrorField(notice, PG_DIAG_MESSAGE_PRIMARY);
}

std::string field(const PGresult* result, int code) {
  const char* text = ::PQresultErrorField(result, code);
  return text == nullptr ? "" : text;
}

Answer no_answer() {
  return {false, true, "", "no answer", {}};
}

Answer answer_from(const PGresult* result) {
  const ExecStatusType status = ::PQresultStatus(result);
  Answer answer;
  answer.ok = status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK;
  answer.code = field(result, PG_DIAG_SQLSTATE);
  answer.message = field(result, PG_DIAG_MESSAGE_PRIMARY);
  for (int row = 0; row < ::PQntuples(result); ++row) {
    answer.rows.emplace_back();
    for (int column = 0; column < ::PQnfields(result); ++column)
      answer.rows.back().emplace_back(::PQgetvalue(result, row, column));
  }
  return answer;
}

}  // namespace

// Closes the socket without PostgreSQL's termination message, like a client that crashes.
void Session::Close::operator()(pg_conn* connection) const {
  if (const int descriptor = ::PQsocket(connection); descriptor >= 0)
    ::shutdown(descriptor, SHUT_RDWR);
  ::PQfinish(connection);
}

Session::Session(pg_conn* connection)
    : connection_(connection), warning_(std::make_unique<std::string>()) {
  ::PQsetNoticeReceiver(connection, keep_warning, warning_.get());
}

std::optional<Session> Session::open(const std::string& address, Duration deadline, int port) {
  const Clock::time_point end = Clock::now() + deadline;
  const std::string options = "hostaddr=" + address + " port=" + std::to_string(port) +
                              " user=postgres dbname=postgres password=" + kPassword +
                              " application_name=harness gssencmode=disable";
  Session session(::PQconnectStart(options.c_str()));
  PostgresPollingStatusType status = PGRES_POLLING_WRITING;
  while (status != PGRES_POLLING_OK) {
    if (::PQstatus(session.connection_.get()) == CONNECTION_BAD || status == PGRES_POLLING_FAILED)
      return std::nullopt;
    if (!wait_for(::PQsocket(session.connection_.get()),
                  status == PGRES_POLLING_READING ? POLLIN : POLLOUT, end))
      return std::nullopt;
    status = ::PQconnectPoll(session.connection_.get());
  }
  return session;
}

Answer Session::ask(const std::string& statement, Duration deadline) {
  warning_->clear();
  return ::PQsendQuery(connection_.get(), statement.c_str()) == 0 ? no_answer() : receive(deadline);
}

Answer Session::ask_with_timeout(const std::string& statement, Duration timeout,
                                 Duration deadline) {
  warning_->clear();
  if (::PQsendQuery(connection_.get(), statement.c_str()) == 0)
    return no_answer();
  if (!wait_for(::PQsocket(connection_.get()), POLLIN, Clock::now() + timeout)) {
    // PQcancel() has no deadline.
    std::thread([request =
                     std::shared_ptr<PGcancel>(::PQgetCancel(connection_.get()), ::PQfreeCancel)] {
      std::array<char, 256> error{};
      ::PQcancel(request.get(), error.data(), error.size());
    }).detach();
  }
  return receive(deadline);
}

Answer Session::receive(Duration deadline) {
  const Clock::time_point end = Clock::now() + deadline;
  pg_conn* const connection = connection_.get();
  Answer last;
  while (true) {
    while (::PQisBusy(connection) != 0) {
      if (!wait_for(::PQsocket(connection), POLLIN, end) || ::PQconsumeInput(connection) == 0)
        return no_answer();
    }
    PGresult* const result = ::PQgetResult(connection);
    if (result == nullptr)
      break;
    last = answer_from(result);
    ::PQclear(result);
  }
  if (::PQstatus(connection) == CONNECTION_BAD)
    return no_answer();
  if (!warning_->empty())
    last.ok = false, last.message = *warning_;
  return last;
}

}  // namespace fluxpg::harness
