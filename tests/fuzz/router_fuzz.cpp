// No bytes from the pool or a server crash the router, or make it hold more than its bound. Each line of the input is one event.
#include "base/check.hpp"
#include "tests/unit/database/router/bench.hpp"

using namespace fluxpg;
using namespace fluxpg::router;

namespace {

void give(Bench& b, char from, Bytes bytes) {
  Session& session = b.session;
  if (from == 'c' && session.wants_pool()) session.from_pool(b.now, bytes);
  if (from == 'p' && session.wants_primary()) session.from_primary(b.now, bytes);
  if (from == 's' && session.standby().number != 0) session.from_standby(b.now, bytes);
  if (from == 'l' && b.node.lease.link.number != 0) b.node.lease.from_primary(b.now, bytes);
  CHECK(session.bytes() < Session::kMostBytes);
}

// A small letter gives raw bytes, a capital one a message with the right length, and * repeats the last of these.
void play(Bench& b, char event, Bytes rest, std::pair<char, std::string>& last) {
  if (Bytes("cpsl").find(event) != Bytes::npos) last = {event, std::string(rest)}, give(b, event, rest);
  if (Bytes("CPSL").find(event) != Bytes::npos && !rest.empty() && rest[0] != 0) {
    last = {static_cast<char>(event | 0x20), message(rest[0], rest.substr(1))};
    give(b, last.first, last.second);
  }
  if (event == '*' && !last.second.empty()) {
    while (last.second.size() <= Session::kChunk / 2) last.second += last.second;
    for (std::size_t i = 0; i < std::min<std::size_t>(rest.size(), 20); ++i) give(b, last.first, last.second);
  }
  if (event == 't') b.pass(milliseconds(30 * rest.size()));
  if (event == 'g') b.grant(rest.size());
  if (event == 'e') b.session.standby_ended(b.now);
  if (event == 'x') b.session.cancel(b.now, "pid.key.");
  if (event == 'w') b.session.to_pool = b.session.primary().out = b.session.standby().out = "";
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  Bytes input(reinterpret_cast<const char*>(data), std::min(size, Session::kChunk));
  Bench b;
  Session fresh(b.node);
  fresh.from_pool(b.now, input);
  if (!fresh.asks_to_cancel().empty()) fresh.pass_cancel();
  std::pair<char, std::string> last;
  for (int floods = 0; !input.empty() && floods < 8;) {
    const Bytes line = input.substr(0, input.find('\n'));
    input.remove_prefix(std::min(line.size() + 1, input.size()));
    floods += line.starts_with('*') ? 1 : 0;
    if (!line.empty()) play(b, line[0], line.substr(1), last);
  }
  return 0;
}
