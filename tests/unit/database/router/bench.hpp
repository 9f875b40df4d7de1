// A session of the router that is ready for local reads, with the test in the place of the pool and of both servers.
#pragma once

#include <utility>

#include "database/router/core/session.hpp"

namespace fluxpg::router {

inline std::string message(char type, Bytes body = "") {
  std::string bytes;
  Writer(bytes, type).bytes(body);
  return bytes;
}
inline std::string query(Bytes text) { return message('Q', std::string(text) + '\0'); }
inline std::string parse(Bytes name, Bytes text) { return message('P', std::string(name) + '\0' + std::string(text) + std::string(3, 0)); }
inline std::string run(Bytes name) { return message('B', '\0' + std::string(name) + std::string(7, 0)) + message('E', std::string(5, 0)); }
inline std::string entry(Bytes key, Bytes value) { return message('k', 'p' + std::string(key) + '\0' + std::string(value)); }
inline std::string ready(char status = 'I') { return message('Z', {&status, 1}); }
inline std::string report(char verdict, std::uint64_t shown = 0) {
  std::string bytes;
  Writer(bytes, 'k').text("r").letter(verdict).number(shown, 8).number(77, 8);
  return bytes;
}
inline std::string taken(std::string& bytes) { return std::exchange(bytes, {}); }

struct Bench {
  static constexpr std::uint64_t kReceiver = 42;

  Bench() {
    node.lease.follow("here", "there");
    std::string startup;
    Writer(startup, 0).number(kProtocol, 4).text("database").text("shop").text("fluxpg.keep").text("1").text("");
    session.from_pool(now, startup);
    session.from_primary(now, message('K', "pid.key.") + ready());
    std::string login = query(HANDOVER_QUERY);
    Writer(login, 'h').letter('l').number(0, 4).number(0, 8).text("login").number(6, 4).bytes("digest");
    session.from_pool(now, login);
    session.from_primary(now, entry("settings", "sealed") + message('k', std::string("tticket") + '\0') + report('y') + ready());
    node.lease.want(now);
    node.lease.from_primary(now, ready());
    grant(100);
    session.from_pool(now, query("SELECT 'this one opens the local session'"));
    session.from_standby(now, ready());
    session.from_primary(now, report('y') + ready());
    session.to_pool = session.primary.out = session.standby().out = "";
  }

  void pass(Duration time) {
    now.boot += time, now.wall += time;
    node.lease.tick(now);
    session.tick(now);
  }
  void grant(std::uint64_t position, Duration clock_ahead = {}, char verdict = 'y') {
    std::string bytes;
    const auto time = static_cast<std::uint64_t>((now.wall + clock_ahead).time_since_epoch() / std::chrono::microseconds(1));
    Writer(bytes, 'k').text("l").letter(verdict).number(kReceiver, 8).number(position, 8).number(time, 8).number(reload, 8);
    node.lease.from_primary(now, bytes + ready());
  }
  // True if the unit went to the standby.
  bool goes_here(Bytes unit) {
    session.primary.out = session.standby().out = "";
    session.from_pool(now, unit);
    return session.standby().out.ends_with(unit) && session.primary.out.empty();
  }

  Now now{TimePoint(minutes(10)), {}, WallPoint(minutes(20))};
  std::uint64_t reload = 0;  // that the next grant names
  Node node;
  Session session{node};
};

}  // namespace fluxpg::router
