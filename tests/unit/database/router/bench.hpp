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
inline std::string dropped(Bytes key) { return message('k', 'd' + std::string(key) + '\0'); }
inline std::string report(char verdict, std::uint64_t shown = 0) {
  std::string bytes;
  Writer(bytes, 'k').text(verdict == 'n' ? "rcode: refused" : "r").letter(verdict).number(shown, 8).number(77, 8).number(1, 1);
  return bytes;
}
inline std::string open_transaction(Bytes record, bool has_locks = false, std::uint64_t timeout_ms = 0) {
  std::string bytes;
  Writer(bytes, 'k').text("o").number(timeout_ms, 4).number(has_locks ? 1 : 0, 1).bytes(record);
  return bytes;
}
inline std::string handover(char kind, std::initializer_list<Entry> entries = {}) {
  std::string bytes = query(HANDOVER_QUERY);
  Writer writer(bytes, 'h');
  writer.letter(kind).number(kind == 'l' ? 0 : 1, 4).number(0, 8);
  for (const Entry& each : entries) write_entry(writer, each);
  return bytes;
}
inline std::string catch_up(char cause, Bytes record, std::initializer_list<Entry> entries = {}) {
  std::string bytes;
  Writer writer = begin_handover(bytes, HANDOVER_CATCH_UP);
  writer.number(0, 8).letter(cause).number(record.size(), 4).bytes(record);
  for (const Entry& each : entries) write_entry(writer, each);
  return bytes;
}
inline std::string taken(std::string& bytes) { return std::exchange(bytes, {}); }

struct Bench {
  static constexpr std::uint64_t kReceiver = 42;

  Bench() {
    node.lease.follow("here", "there");
    node.lease.want(now);
    node.lease.from_primary(now, ready());
    grant(100);
    log_in(session);
    node.trips = {};
  }

  void start(Session& fresh) const {
    std::string startup;
    Writer(startup, 0).number(kProtocol, 4).text("database").text("shop").text("fluxpg.keep").text("1").text("");
    fresh.from_pool(now, startup);
    fresh.from_primary(now, message('K', "pid.key.") + ready());
    fresh.to_pool = fresh.primary().out = "";
  }
  void log_in(Session& fresh) const {
    start(fresh);
    fresh.from_pool(now, handover('l', {{"login", "digest"}}));
    fresh.from_primary(now, entry("settings", "sealed") + message('k', std::string("tticket") + '\0') + report('y') + ready());
    fresh.from_pool(now, query("SHOW something_that_opens_the_local_session"));
    fresh.from_standby(now, ready() + report('n') + ready());
    fresh.from_primary(now, report('y') + ready());
    fresh.to_pool = fresh.primary().out = fresh.standby().out = "";
  }

  void pass(Duration time) {
    now.boot += time, now.wall += time;
    node.lease.tick(now);
    session.tick(now);
  }
  void grant(std::uint64_t position, Duration clock_ahead = {}, char verdict = 'y') {
    std::string bytes;
    const auto time = static_cast<std::uint64_t>((now.wall + clock_ahead).time_since_epoch() / std::chrono::microseconds(1));
    Writer answer(bytes, 'k');
    answer.text("l").letter(verdict).number(kReceiver, 8).number(position, 8).number(time, 8).number(reload, 8);
    answer.number(defaults, 8);
    node.lease.from_primary(now, bytes + ready());
  }
  // True if the unit went to the standby.
  bool goes_here(Bytes unit) {
    session.primary().out = session.standby().out = "";
    session.from_pool(now, unit);
    return session.standby().out.ends_with(unit) && session.primary().out.empty();
  }
  // The same, and the standby answers it with these reports.
  bool runs_here(Bytes unit, const std::string& reports = "", char status = 'I') {
    const bool is_here = goes_here(unit);
    session.from_standby(now, reports + report('y') + ready(status));
    return is_here;
  }

  Now now{TimePoint(minutes(10)), {}, WallPoint(minutes(20))};
  std::uint64_t reload = 0;    // that the next grant names
  std::uint64_t defaults = 9;  // their digest in the next grant
  Node node;
  Session session{node};
};

}  // namespace fluxpg::router
