// fluxpg-router: moves the bytes between the sockets and the core.
//
// fluxpgd sends a line to the console each second: PostgreSQL's port, and this node's name and the primary's while it may hold a lease.
// The answer is the number of local reads, that of the other ones, and why there is no lease.
#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <ctime>
#include <set>
#include <sstream>
#include <utility>

#include "database/router/core/session.hpp"
#include "database/router/socket.hpp"

namespace fluxpg::router {

namespace {

constexpr Duration kBusyTick = milliseconds(25), kIdleTick = milliseconds(500);
constexpr int kMostTurns = 8;                                                             // of one session, before the others get theirs
enum Own : std::uint8_t { kPoolListener, kConsoleListener, kConsole, kLease, kSockets };  // the tags with the id 0

Now read_clocks() {
  const auto read = [](clockid_t clock) {
    timespec time{};
    ::clock_gettime(clock, &time);
    return seconds(time.tv_sec) + Duration(time.tv_nsec);
  };
  return {TimePoint(read(CLOCK_BOOTTIME)), {}, WallPoint(read(CLOCK_REALTIME))};
}

struct Connection {
  Connection(Node& node, int epoll, std::uint64_t id)
      : session(node), sockets{{{epoll, id * kSockets}, {epoll, id * kSockets + 1}, {epoll, id * kSockets + 2}}} {}
  Session session;
  std::array<Socket, 3> sockets;  // to the pool, the primary and the standby
};

class Router {
 public:
  bool listen() {
    return own_[kPoolListener].listen(FLUXPG_ROUTER_RUN "/.s.PGSQL.1") && own_[kConsoleListener].listen(FLUXPG_ROUTER_CONSOLE);
  }

  void run_once() {
    std::array<epoll_event, 128> events;
    const Duration wait = !busy_.empty() ? Duration{} : std::max(next_tick_ - read_clocks().boot, Duration{}) + milliseconds(1);
    const int count = ::epoll_wait(epoll_, events.data(), static_cast<int>(events.size()), static_cast<int>(to_ms(wait)));
    std::for_each_n(events.begin(), std::max(count, 0), [this](const epoll_event& event) { take(event); });
    if (const Now now = read_clocks(); now.boot >= next_tick_) tick(now);
    for (const std::uint64_t id : std::exchange(busy_, {})) serve(id);
    serve_lease();
  }

 private:
  enum class Turn : std::uint8_t { kRests, kGoesOn, kEnds };

  void take(const epoll_event& event) {
    const std::uint64_t id = event.data.u64 / kSockets, which = event.data.u64 % kSockets;
    if (const auto found = connections_.find(id); found != connections_.end()) {
      found->second.sockets.at(which).take_events(event.events);
      busy_.insert(id);
    } else if (id == 0) {
      own_.at(which).take_events(event.events);
      if (which == kPoolListener) accept_sessions();
      if (which == kConsoleListener || which == kConsole) serve_console();
    }
  }

  void accept_sessions() {
    for (int descriptor = 0; (descriptor = own_[kPoolListener].accept()) >= 0;) {
      ++last_id_;
      connections_.try_emplace(last_id_, node_, epoll_, last_id_).first->second.sockets[0].adopt(descriptor);
    }
  }

  // Only the newest question counts.
  void serve_console() {
    Socket& console = own_[kConsole];
    for (int descriptor = 0; (descriptor = own_[kConsoleListener].accept()) >= 0;) console.close(), console.adopt(descriptor);
    const auto line = console.receive();
    if (line && line->empty()) return;
    std::string port, name, primary;
    if (std::istringstream words(std::string(line.value_or(""))); words >> port) {
      words >> name >> primary;
      standby_path_ = FLUXPG_POSTGRES_RUN "/.s.PGSQL." + port;
      node_.lease.follow(name, primary);
    }
    std::string answer = std::to_string(node_.local_reads) + " " + std::to_string(node_.primary_reads) + " " +
                         std::string(node_.lease.why_not(read_clocks().boot)) + "\n";
    console.send(answer);
    console.close();
  }

  void tick(const Now& now) {
    node_.lease.tick(now);
    next_tick_ = now.boot + kIdleTick;
    for (auto& [id, connection] : connections_) {
      if (connection.session.standby().number == 0 && !node_.lease.is_wanted(now.boot)) continue;
      connection.session.tick(now);
      busy_.insert(id);
      next_tick_ = now.boot + kBusyTick;
    }
  }

  void serve_lease() {
    Lease& lease = node_.lease;
    Socket& socket = own_[kLease];
    for (bool goes_on = true; goes_on;) {
      const auto bytes = socket.follow(lease.link, FLUXPG_POOL_RUN "/.s.PGSQL.2") ? socket.receive() : std::nullopt;
      goes_on = !bytes || !bytes->empty();
      if (goes_on) bytes ? lease.from_primary(read_clocks(), *bytes) : lease.link_ended(read_clocks());
    }
    socket.send(lease.link.out);
    if (lease.link.number != 0) next_tick_ = std::min(next_tick_, read_clocks().boot + kBusyTick);
  }

  // The clock is read after the bytes: a lease must hold when a read has arrived.
  Turn turn(Connection& connection) {
    Session& session = connection.session;
    auto& [pool, primary, standby] = connection.sockets;
    bool has_moved = false;
    const auto asked = session.wants_pool() ? pool.receive() : pool.has_hung_up() ? std::nullopt : std::optional(Bytes());
    if (!asked) return Turn::kEnds;
    if (!asked->empty()) session.from_pool(read_clocks(), *asked), has_moved = true;
    if (const Bytes key = session.asks_to_cancel(); !key.empty()) {
      if (cancel(key)) return Turn::kEnds;
      session.pass_cancel();
    }
    if (const auto bytes = !standby.follow(session.standby(), standby_path_) ? std::nullopt : standby.receive(); bytes != Bytes())
      bytes ? session.from_standby(read_clocks(), *bytes) : session.standby_ended(read_clocks()), has_moved = true;
    const bool is_open = primary.follow(session.primary, FLUXPG_POOL_RUN "/.s.PGSQL.1");
    if (const auto bytes = !is_open ? std::nullopt : session.wants_primary() ? primary.receive() : Bytes(); bytes != Bytes())
      bytes ? session.from_primary(read_clocks(), *bytes) : session.primary_ended(), has_moved = true;
    if (!standby.follow(session.standby(), standby_path_)) session.standby_ended(read_clocks());
    has_moved = standby.send(session.standby().out) || has_moved;
    has_moved = primary.send(session.primary.out) || has_moved;
    has_moved = pool.send(session.to_pool) || has_moved;
    return session.is_over() ? Turn::kEnds : has_moved ? Turn::kGoesOn : Turn::kRests;
  }

  bool cancel(Bytes key) {
    return std::ranges::any_of(connections_, [this, key](auto& each) {
      return each.second.session.cancel(read_clocks(), key) && (busy_.insert(each.first), true);
    });
  }

  void serve(std::uint64_t id) {
    const auto found = connections_.find(id);
    Turn last = found == connections_.end() ? Turn::kRests : Turn::kGoesOn;
    for (int turns = 0; turns < kMostTurns && last == Turn::kGoesOn; ++turns) last = turn(found->second);
    if (last == Turn::kGoesOn) busy_.insert(id);
    if (last == Turn::kEnds) connections_.erase(found);
  }

  int epoll_ = ::epoll_create1(EPOLL_CLOEXEC);
  std::array<Socket, kSockets> own_{{{epoll_, kPoolListener}, {epoll_, kConsoleListener}, {epoll_, kConsole}, {epoll_, kLease}}};
  Node node_;
  std::string standby_path_;
  std::map<std::uint64_t, Connection> connections_;
  std::set<std::uint64_t> busy_;
  std::uint64_t last_id_ = 0;
  TimePoint next_tick_{};
};

}  // namespace

}  // namespace fluxpg::router

int main() {
  static fluxpg::router::Router router;
  if (!router.listen()) return std::perror("fluxpg-router cannot listen in " FLUXPG_ROUTER_RUN), 1;
  while (true) router.run_once();
}
