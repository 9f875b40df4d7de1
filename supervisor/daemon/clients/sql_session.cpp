#include "supervisor/daemon/clients/sql_session.hpp"

#include <fluxpg/contract.h>
#include <libpq-fe.h>
#include <poll.h>

#include <deque>
#include <utility>

namespace fluxpg::daemon {

namespace {

// libpq gives the SQLSTATE of a refused login only inside its verbose message: "FATAL:  53300:
// sorry, ...".
SqlError connection_error(const PGconn* connection) {
  std::string text = PQerrorMessage(connection);
  text = text.substr(0, text.find('\n'));
  const std::size_t at = text.find(":  ");
  if (at == std::string::npos || text.find(": ", at + 1) != at + 8)
    return {SqlError::Kind::kNoConnection, "", text};
  return {SqlError::Kind::kNoConnection, text.substr(at + 3, 5), text.substr(at + 10)};
}

SqlRows rows_of(const PGresult* result) {
  SqlRows rows;
  for (int row = 0; row < PQntuples(result); ++row) {
    auto& fields = rows.emplace_back();
    for (int field = 0; field < PQnfields(result); ++field)
      fields.emplace_back(PQgetvalue(result, row, field));
  }
  return rows;
}

}  // namespace

SqlLogin own_postgres(const Settings& settings) {
  return {{"host", FLUXPG_POSTGRES_RUN},
          {"port", std::to_string(settings.ports.postgres)},
          {"user", "postgres"},
          {"dbname", "postgres"},
          {"application_name", FLUXPG_DAEMON_SESSION},
          {"client_encoding", "UTF8"},
          {"options",
           "-c role=none -c search_path=pg_catalog -c statement_timeout=0 -c lock_timeout=0 -c "
           "idle_session_timeout=0 -c log_statement=none "
           "-c log_min_duration_statement=-1 -c log_min_error_statement=panic -c "
           "default_transaction_read_only=off "
           "-c default_transaction_isolation=read\\ committed -c local_preload_libraries="}};
}

SqlLogin through_port(const Settings& settings, std::uint16_t port, bool as_superuser) {
  return {{"host", "127.0.0.1"},
          {"port", std::to_string(port)},
          {"user", as_superuser ? "postgres" : "rewind"},
          {"password", as_superuser ? settings.superuser_password : settings.replication_password},
          {"dbname", "postgres"},
          {"application_name", FLUXPG_DAEMON_SESSION},
          {"sslmode", "disable"},  // the HAProxies encrypt the way between two nodes
          {"gssencmode", "disable"},
          {"options",  // only settings that each pool admits
           "-c role=none -c search_path=pg_catalog -c statement_timeout=0 -c "
           "default_transaction_isolation=read\\ committed"}};
}

SqlLogin pool_console(const Settings& settings) {
  return {{"host", FLUXPG_POOL_CONSOLE},
          {"port", std::to_string(settings.pool_port)},
          {"user", "fluxpgd"},
          {"dbname", "pgbouncer"},
          {"options", ""}};  // overrides PGOPTIONS
}

class SqlSession::Impl : public std::enable_shared_from_this<Impl> {
 public:
  Impl(const Context& context, SqlLogin login, bool borrows)
      : context_(context), login_(std::move(login)), borrows_(borrows) {}

  void run(Sql sql, std::function<void(const SqlResult&)> done) {
    queue_.push_back({std::move(sql), std::move(done)});
    if (queue_.size() == 1)
      context_.later({}, in_this_turn(&Impl::begin));
  }
  bool busy() const { return !queue_.empty(); }
  void when_lost(std::function<void()> lost) { lost_ = std::move(lost); }
  void close() {
    ++turn_;
    queue_.clear();
    disconnect();
  }

 private:
  struct Job {
    Sql sql;
    std::function<void(const SqlResult&)> done;
  };

  // A function that does nothing once the present statement has ended.
  std::function<void()> in_this_turn(void (Impl::*step)()) {
    return [weak = weak_from_this(), turn = turn_, step] {
      if (const auto self = weak.lock(); self && self->turn_ == turn)
        ((*self).*step)();
    };
  }

  void await(short events, void (Impl::*step)()) {
    context_.timers.when_ready(PQsocket(connection_), events, in_this_turn(step));
  }

  void watch() {
    if (busy())
      return;
    if (PQconsumeInput(connection_) != 0)
      return await(POLLIN, &Impl::watch);
    disconnect();
    lost_();
  }

  void begin() {
    context_.later(queue_.front().sql.deadline, in_this_turn(&Impl::time_out));
    for (PGconn*& spare : spares_) {
      if (borrows_ && connection_ == nullptr)
        std::swap(connection_, spare);
    }
    // A server that has ended the session has sent its last words, and then the end of the stream.
    for (int i = 0; i < 2; ++i) {
      if (connection_ != nullptr && PQconsumeInput(connection_) == 0)
        disconnect();
    }
    if (connection_ != nullptr)
      return send();
    std::vector<const char*> keywords, values;
    for (const auto& [keyword, value] : login_) {
      keywords.push_back(keyword.c_str());
      values.push_back(value.c_str());
    }
    keywords.push_back(nullptr);
    values.push_back(nullptr);
    connection_ = PQconnectStartParams(keywords.data(), values.data(), 0);
    if (PQstatus(connection_) == CONNECTION_BAD)
      return lose_connection();
    PQsetErrorVerbosity(connection_, PQERRORS_VERBOSE);
    const PQnoticeProcessor ignore = [](void*, const char*) {};
    PQsetNoticeProcessor(connection_, ignore, nullptr);
    await(POLLOUT, &Impl::connect);
  }

  void connect() {
    const PostgresPollingStatusType progress = PQconnectPoll(connection_);
    if (progress == PGRES_POLLING_FAILED)
      return lose_connection();
    if (progress != PGRES_POLLING_OK)
      return await(progress == PGRES_POLLING_READING ? POLLIN : POLLOUT, &Impl::connect);
    PQsetnonblocking(connection_, 1);
    send();
  }

  void send() {
    const Sql& sql = queue_.front().sql;
    std::vector<const char*> values;
    for (const std::string& value : sql.values)
      values.push_back(value.c_str());
    const int count = static_cast<int>(values.size());
    const int sent = count == 0 ? PQsendQuery(connection_, sql.text.c_str())
                                : PQsendQueryParams(connection_, sql.text.c_str(), count, nullptr,
                                                    values.data(), nullptr, nullptr, 0);
    if (sent == 0)
      return lose_connection();
    result_ = SqlRows{};
    receive();
  }

  void receive() {
    const int unsent = PQflush(connection_);
    if (unsent < 0 || PQconsumeInput(connection_) == 0)
      return lose_connection();
    while (PQisBusy(connection_) == 0) {
      const std::unique_ptr<PGresult, void (*)(PGresult*)> part(PQgetResult(connection_), PQclear);
      if (!part)
        return finish(SqlResult(std::move(result_)));
      const ExecStatusType status = PQresultStatus(part.get());
      if (status == PGRES_TUPLES_OK) {
        result_ = rows_of(part.get());
      } else if (status != PGRES_COMMAND_OK && status != PGRES_EMPTY_QUERY) {
        const char* state = PQresultErrorField(part.get(), PG_DIAG_SQLSTATE);
        const char* text = PQresultErrorField(part.get(), PG_DIAG_MESSAGE_PRIMARY);
        if (state == nullptr || text == nullptr)
          return lose_connection();
        result_ = unexpected(SqlError{SqlError::Kind::kFailed, state, text});
      }
    }
    await(unsent == 0 ? POLLIN : POLLIN | POLLOUT, &Impl::receive);
  }

  void lose_connection() {
    const SqlError error = connection_error(connection_);
    disconnect();
    finish(unexpected(error));
  }

  void time_out() {
    disconnect();
    finish(unexpected(SqlError{SqlError::Kind::kTimeout, "", "no answer in time"}));
  }

  void disconnect() {
    context_.timers.forget(PQsocket(connection_));
    PQfinish(std::exchange(connection_, nullptr));
  }

  void finish(const SqlResult& result) {
    if (PQtransactionStatus(connection_) == PQTRANS_INERROR)
      disconnect();
    ++turn_;
    const auto done = std::move(queue_.front().done);
    queue_.pop_front();
    if (!queue_.empty())
      context_.later({}, in_this_turn(&Impl::begin));
    if (borrows_ && !busy()) {
      PGconn*& spare = spares_[spares_[0] == nullptr ? 0 : 1];
      if (spare == nullptr && PQtransactionStatus(connection_) == PQTRANS_IDLE)
        std::swap(spare, connection_);
      disconnect();
    }
    if (lost_ && !busy() && connection_ != nullptr)
      await(POLLIN, &Impl::watch);
    done(result);
  }

  static inline PGconn* spares_[2] = {};  // two services often ask in the same second
  const Context& context_;
  SqlLogin login_;
  bool borrows_;
  PGconn* connection_ = nullptr;
  std::deque<Job> queue_;
  std::function<void()> lost_;
  SqlResult result_;
  std::uint64_t turn_ = 0;
};

SqlSession::SqlSession(const Context& context)
    : impl_(std::make_shared<Impl>(context, own_postgres(context.settings), true)) {}
SqlSession::SqlSession(const Context& context, SqlLogin login)
    : impl_(std::make_shared<Impl>(context, std::move(login), false)) {}
SqlSession::~SqlSession() {
  impl_->close();
}
void SqlSession::run(Sql sql, std::function<void(const SqlResult&)> done) {
  impl_->run(std::move(sql), std::move(done));
}
bool SqlSession::busy() const {
  return impl_->busy();
}
void SqlSession::when_lost(std::function<void()> lost) {
  impl_->when_lost(std::move(lost));
}
void SqlSession::close() {
  impl_->close();
}

}  // namespace fluxpg::daemon
