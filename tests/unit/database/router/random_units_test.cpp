// Whatever the standby does, and however the bytes arrive, the pool gets what one server would have sent.
#include <gtest/gtest.h>

#include <random>

#include "tests/unit/database/router/bench.hpp"

namespace fluxpg::router {
namespace {

// Answers each statement with its text and the present setting.
struct Server {
  void take(Bytes bytes, char verdict) {
    for (input += bytes; first_message(input) && first_message(input)->is_whole();) {
      const Message next = *first_message(input);
      Reader parts(next.body());
      if (!skips || next.type == 'S') answer(next.type, parts, verdict);
      input.erase(0, next.size);
    }
  }
  void execute(const std::string& text) {
    if (text == "BEGIN") status = 'T';
    if (text == "COMMIT") status = 'I';
    if (text.starts_with("SET")) setting = text;
    if (text == "DELETE") effects += status + setting;
    output += message('D', text + setting);
  }
  void take_update(Reader& parts) {
    const char kind = parts.letter();
    if (kind == HANDOVER_AWAIT) return;
    is_standby = kind == HANDOVER_READ;
    parts.bytes(is_standby ? 57 : 13);
    status = parts.bytes(parts.number(4)).empty() ? 'I' : 'T';
    while (!parts.rest().empty()) {
      if (const Entry next = read_entry(parts); next.key == "settings") setting = reported = *next.value;
    }
  }
  void end_unit(char verdict) {
    if (is_standby && status == 'T') output += open_transaction("record");
    if (std::exchange(reported, setting) != setting) output += entry("settings", setting);
    output += (verdict != 0 ? report(verdict) : "") + ready(status);
    skips = false;
  }
  void answer(char type, Reader& parts, char verdict) {
    if (type == 'h') take_update(parts);
    if (type == 'Q' || type == 'C') unnamed.reset();
    if (type == 'Q' && parts.rest().starts_with(HANDOVER_QUERY)) return;
    if (type == 'Q') execute(std::string(parts.text()));
    if (type == 'Q' || type == 'S') end_unit(verdict);
    if (type == 'C') output += message('3');
    if (type == 'P') {
      parts.text();
      const Bytes text = parts.text();
      if (text != PARSED_AGAIN && unnamed != PARSED_AGAIN) output += message('1');
      unnamed = text;
    }
    if (type == 'B') output += message(unnamed ? '2' : 'E'), skips = !unnamed;
    if (type == 'E') execute(*unnamed);
  }

  std::string input, output, effects;
  std::optional<std::string> unnamed;
  char status = 'I';
  bool skips = false, is_standby = false;
  std::string setting = "sealed", reported = setting;
};

std::string random_unit(std::mt19937& chance) {
  const std::string name(1 + chance() % 500, 'x');
  const std::vector<std::string> others{"BEGIN", "COMMIT", "COMMIT", "DELETE", "SET " + name};
  const std::string text = chance() % 2 == 0 ? "SELECT " + name : others.at(chance() % others.size());
  const std::string sync = message('S');
  return std::vector{query(text),
                     parse("", text) + run("") + sync,
                     parse("", text) + message('H'),
                     parse("", text) + sync,
                     run("") + sync,
                     run("") + message('H') + sync,
                     message('C', std::string("S") + '\0') + parse("", text) + run("") + sync,
                     message('C', std::string("S") + '\0') + sync,
                     run("") + parse("", text) + run("") + sync}
      .at(chance() % 9);
}

std::string some_of(std::string& bytes, std::mt19937& chance) {
  std::string piece = bytes.substr(0, chance() % 3 == 0 ? chance() % 20 : bytes.size());
  bytes.erase(0, piece.size());
  return piece;
}

TEST(RandomUnits, PoolGetsTheAnswersOfOneServer) {
  std::uint64_t local = 0;
  for (unsigned seed = 1; seed <= 100; ++seed) {
    std::mt19937 chance(seed);
    Bench b;
    Server alone, primary, standby;
    std::string unsent;
    for (std::uint64_t step = 0, link = b.session.standby().number; step < 1200; ++step) {
      if (step < 1000 && chance() % 8 == 0) {
        const std::string unit = random_unit(chance);
        alone.take(unit, 0);
        unsent += unit;
      }
      b.session.from_pool(b.now, some_of(unsent, chance));
      primary.take(some_of(b.session.primary().out, chance), 'y');
      b.session.from_primary(b.now, some_of(primary.output, chance));
      if (chance() % 300 == 0) b.session.standby_ended(b.now);
      if (std::exchange(link, b.session.standby().number) != b.session.standby().number) {
        std::string& login = b.session.standby().out;
        login.erase(0, Reader(login).number(4));
        standby = {};
        standby.output = link != 0 ? ready() : "";
      }
      standby.take(some_of(b.session.standby().out, chance), "yyyyyynl"[chance() % 8]);
      b.session.from_standby(b.now, some_of(standby.output, chance));
      b.pass(milliseconds(chance() % 40));
      if (!taken(b.node.lease.link.out).empty()) b.grant(step);
      ASSERT_EQ(standby.effects, "") << seed;
    }
    ASSERT_EQ(b.session.to_pool, alone.output) << seed;
    ASSERT_EQ(primary.effects, alone.effects) << seed;
    local += b.node.local_reads;
  }
  EXPECT_GT(local, 500U);
}

}  // namespace
}  // namespace fluxpg::router
