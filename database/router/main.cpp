// fluxpg-router: moves the bytes between the sockets and the core.
//
// It has one thread. Each connection of the pool is a Session of the core with three sockets: to
// the pool, to the primary, and to this node's standby. One more connection asks for the lease.
//
// fluxpgd sends a line to the console each second: PostgreSQL's port, and this node's name and the
// primary's while it may hold a lease. The answer is the number of reads here and at the primary,
// the same for round trips, the milliseconds of the oldest local transaction, and why there is no
// lease. The line "round-trips" gets RoundTrips::total() and list() instead. The line "mark" gets a
// number. If that follows "round-trips", the answer counts from then on.
#include <fluxpg/contract.h>
#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <list>
#include <set>
#include <sstream>
#include <utility>

#include "database/router/core/session.hpp"
#include "database/router/socket.hpp"

namespace fluxpg::router {

namespace {

// The pool has two ways, here and at HAProxy: for its clients' sessions, and for its own role.
constexpr const char* kListenPath = FLUXPG_ROUTER_RUN "/.s.PGSQL.1";
constexpr const char* kLookupsPath = FLUXPG_ROUTER_RUN "/.s.PGSQL.2";
constexpr const char* kPrimaryPath = FLUXPG_POOL_RUN "/.s.PGSQL.1";
constexpr const char* kOwnRolePath = FLUXPG_POOL_RUN "/.s.PGSQL.2";

constexpr Duration kBusyTick = milliseconds(25);
constexpr Duration kIdleTick = milliseconds(500);
// Of one session, before the others get theirs.
constexpr int kMostTurns = 8;
constexpr std::size_t kMostAskers = 16;

// The tag of a socket's events is the id of its connection, times kSockets, plus one of these. The
// router's own sockets have the id 0.
enum OwnSocket : std::uint8_t {
  kPoolListener,
  kLookupsListener,
  kConsoleListener,
  kLease,
  kConsole,
  kSockets
};
enum SessionSocket : std::uint8_t {
  kPool,
  kPrimary,
  kStandby
};

Duration read_clock(clockid_t clock) {
  timespec time{};
  ::clock_gettime(clock, &time);
  return seconds(time.tv_sec) + Duration(time.tv_nsec);
}

Now read_clocks() {
  return {TimePoint(read_clock(CLOCK_BOOTTIME)), {}, WallPoint(read_clock(CLOCK_REALTIME))};
}

struct Connection {
  Connection(Node& node, Purpose purpose, int epoll, std::uint64_t id)
      : session(node, purpose),
        primary_path(purpose == Purpose::kLookups ? kOwnRolePath : kPrimaryPath),
        sockets{{{epoll, id * kSockets + kPool},
                 {epoll, id * kSockets + kPrimary},
                 {epoll, id * kSockets + kStandby}}} {}
  Session session;
  std::string primary_path;
  std::array<Socket, 3> sockets;
};

class Router {
 public:
  bool listen() {
    return own_[kPoolListener].listen(kListenPath) && own_[kLookupsListener].listen(kLookupsPath) &&
           own_[kConsoleListener].listen(FLUXPG_ROUTER_CONSOLE);
  }

  void run_once() {
    std::array<epoll_event, 128> events;
    const int count =
        ::epoll_wait(epoll_, events.data(), static_cast<int>(events.size()), wait_ms());
    std::for_each_n(events.begin(), std::max(count, 0),
                    [this](const epoll_event& event) { take(event); });
    if (const Now now = read_clocks(); now.boot >= next_tick_)
      tick(now);
    for (const std::uint64_t id : std::exchange(busy_, {}))
      serve(id);
    serve_lease();
    if (node_.lock_holders.take_news())
      tick(read_clocks());
  }

 private:
  enum class Turn : std::uint8_t {
    kRests,
    kGoesOn,
    kEnds
  };

  int wait_ms() const {
    if (!busy_.empty())
      return 0;
    const Duration left = std::max(next_tick_ - read_clocks().boot, Duration{});
    return static_cast<int>(to_ms(left)) + 1;
  }

  void take(const epoll_event& event) {
    const std::uint64_t id = event.data.u64 / kSockets;
    const std::uint64_t which = event.data.u64 % kSockets;
    if (const auto found = connections_.find(id); found != connections_.end()) {
      found->second.sockets.at(which).take_events(event.events);
      busy_.insert(id);
    } else if (id == 0 && which == kConsole) {
      serve_console();
    } else if (id == 0) {
      own_.at(which).take_events(event.events);
      if (which == kPoolListener)
        accept_sessions(own_[kPoolListener], Purpose::kClients);
      if (which == kLookupsListener)
        accept_sessions(own_[kLookupsListener], Purpose::kLookups);
      if (which == kConsoleListener)
        serve_console();
    }
  }

  void accept_sessions(Socket& listener, Purpose purpose) {
    while (Descriptor descriptor = listener.accept()) {
      ++last_id_;
      Connection& connection =
          connections_.try_emplace(last_id_, node_, purpose, epoll_, last_id_).first->second;
      connection.sockets[kPool].adopt(std::move(descriptor));
    }
  }

  void take_console_line(Bytes line) {
    std::istringstream words{std::string(line)};
    std::string port;
    std::string name;
    std::string primary;
    if (!(words >> port))
      return;
    words >> name >> primary;
    standby_path_ = FLUXPG_POSTGRES_RUN "/.s.PGSQL." + port;
    node_.lease.follow(name, primary);
  }

  std::string counts(TimePoint now) const {
    TimePoint oldest = now;
    for (const auto& [id, connection] : connections_)
      oldest = std::min(oldest, connection.session.transaction_began());
    std::ostringstream line;
    line << node_.local_reads << ' ' << node_.primary_reads << ' ';
    line << node_.trips.local() << ' ' << node_.trips.to_primary() << ' ';
    line << to_ms(now - oldest) << ' ' << node_.lease.why_not(now) << '\n';
    return line.str();
  }

  std::string round_trips(TimePoint now, Bytes line) const {
    std::istringstream words{std::string(line)};
    std::string verb;
    Duration::rep mark = 0;
    words >> verb >> mark;
    const TimePoint since{Duration(mark)};
    return std::to_string(node_.trips.total(now, since)) + "\n" + node_.trips.list(now, since);
  }

  std::string answer_to(Bytes line) {
    const TimePoint now = read_clocks().boot;
    if (line.starts_with("round-trips"))
      return round_trips(now, line);
    if (line.starts_with("mark\n")) {
      node_.trips.mark(now);
      return std::to_string(now.time_since_epoch().count());
    }
    take_console_line(line);
    return counts(now);
  }

  // Returns false while its line has not come.
  bool serve_asker(Socket& asker) {
    // All askers share one tag, so an event may be for any of them.
    asker.take_events(EPOLLIN | EPOLLOUT);
    const auto line = asker.receive();
    if (line && line->empty())
      return false;
    std::string answer = answer_to(line.value_or(""));
    asker.send(answer);
    return true;
  }

  void serve_console() {
    while (Descriptor descriptor = own_[kConsoleListener].accept())
      askers_.emplace_back(epoll_, kConsole).adopt(std::move(descriptor));
    askers_.remove_if([this](Socket& asker) { return serve_asker(asker); });
    while (askers_.size() > kMostAskers)
      askers_.pop_front();
  }

  void tick(const Now& now) {
    node_.lease.tick(now);
    next_tick_ = now.boot + kIdleTick;
    for (auto& [id, connection] : connections_) {
      if (!connection.session.needs_ticks())
        continue;
      connection.session.tick(now);
      busy_.insert(id);
      next_tick_ = now.boot + kBusyTick;
    }
  }

  void serve_lease() {
    Lease& lease = node_.lease;
    Socket& socket = own_[kLease];
    while (true) {
      const auto bytes = socket.follow(lease.link, kOwnRolePath) ? socket.receive() : std::nullopt;
      if (!bytes)
        lease.link_ended(read_clocks());
      else if (!bytes->empty())
        lease.from_primary(read_clocks(), *bytes);
      else
        break;
    }
    socket.send(lease.link.out);
    if (lease.link.is_open())
      next_tick_ = std::min(next_tick_, read_clocks().boot + kBusyTick);
  }

  // The clock is read after the bytes, because a lease must hold when a read has arrived.
  Turn receive_from_pool(Session& session, Socket& socket) {
    if (!session.wants_pool())
      return socket.has_hung_up() ? Turn::kEnds : Turn::kRests;
    const auto bytes = socket.receive();
    if (!bytes)
      return Turn::kEnds;
    if (bytes->empty())
      return Turn::kRests;
    session.from_pool(read_clocks(), *bytes);
    if (const Bytes key = session.asks_to_cancel(); !key.empty()) {
      if (cancel_local_read(key))
        return Turn::kEnds;
      session.pass_cancel();
    }
    return Turn::kGoesOn;
  }

  // These three return true if something has happened.
  bool receive_from_standby(Session& session, Socket& socket) {
    const auto bytes =
        socket.follow(session.standby(), standby_path_) ? socket.receive() : std::nullopt;
    if (!bytes)
      session.standby_ended(read_clocks());
    else if (!bytes->empty())
      session.from_standby(read_clocks(), *bytes);
    return bytes != Bytes();
  }

  static bool receive_from_primary(Connection& connection) {
    Session& session = connection.session;
    Socket& socket = connection.sockets[kPrimary];
    const bool is_open = socket.follow(session.primary(), connection.primary_path);
    if (is_open && !session.wants_primary())
      return false;
    const auto bytes = is_open ? socket.receive() : std::nullopt;
    if (!bytes)
      session.primary_ended();
    else if (!bytes->empty())
      session.from_primary(read_clocks(), *bytes);
    return bytes != Bytes();
  }

  bool send_all(Connection& connection) {
    Session& session = connection.session;
    // What has arrived since may have begun a login there.
    if (!connection.sockets[kStandby].follow(session.standby(), standby_path_))
      session.standby_ended(read_clocks());
    const bool to_standby = connection.sockets[kStandby].send(session.standby().out);
    const bool to_primary = connection.sockets[kPrimary].send(session.primary().out);
    const bool to_pool = connection.sockets[kPool].send(session.to_pool);
    return to_standby || to_primary || to_pool;
  }

  Turn turn(Connection& connection) {
    Session& session = connection.session;
    const Turn of_pool = receive_from_pool(session, connection.sockets[kPool]);
    if (of_pool == Turn::kEnds)
      return Turn::kEnds;
    const bool from_standby = receive_from_standby(session, connection.sockets[kStandby]);
    const bool from_primary = receive_from_primary(connection);
    const bool has_sent = send_all(connection);
    if (session.is_over())
      return Turn::kEnds;
    return from_standby || from_primary || has_sent ? Turn::kGoesOn : of_pool;
  }

  bool cancel_local_read(Bytes key) {
    for (auto& [id, connection] : connections_) {
      busy_.insert(id);
      if (connection.session.cancel(read_clocks(), key))
        return true;
    }
    return false;
  }

  void serve(std::uint64_t id) {
    const auto found = connections_.find(id);
    if (found == connections_.end())
      return;
    Turn last = Turn::kGoesOn;
    for (int turns = 0; turns < kMostTurns && last == Turn::kGoesOn; ++turns)
      last = turn(found->second);
    if (last == Turn::kGoesOn)
      busy_.insert(id);
    if (last == Turn::kEnds)
      connections_.erase(found);
  }

  int epoll_ = ::epoll_create1(EPOLL_CLOEXEC);
  std::array<Socket, kConsole> own_{{{epoll_, kPoolListener},
                                     {epoll_, kLookupsListener},
                                     {epoll_, kConsoleListener},

                                     {epoll_, kLease}}};
  std::list<Socket> askers_;  // at the console
  Node node_;
  std::string standby_path_;
  std::map<std::uint64_t, Connection> connections_;
  std::set<std::uint64_t> busy_;  // the connections that may have more to do
  std::uint64_t last_id_ = 0;
  TimePoint next_tick_{};
};

}  // namespace

}  // namespace fluxpg::router

int main() {
  static fluxpg::router::Router router;
  if (!router.listen()) {
    std::perror("fluxpg-router cannot listen in " FLUXPG_ROUTER_RUN);
    return 1;
  }
  while (true)
    router.run_once();
}
