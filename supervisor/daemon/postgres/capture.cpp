// Shows on every node whether change data capture would survive a failover. Patroni has the slots
// copied.
#include <nlohmann/json.hpp>

#include "base/search.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/slots.hpp"
#include "supervisor/daemon/postgres/sql_session.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kSlotsTopic = "logical-slots";
constexpr Duration kSlotsHeardWithin = seconds(10);
constexpr Duration kAskForWalLevelEvery = seconds(15);

// The limit keeps the answer within a bulletin. Subscriptions make short-lived slots whose names
// begin with pg_.
constexpr const char* kSlotsQuery = R"(
SELECT current_setting('wal_level'), pg_is_in_recovery(), jsonb_agg(slot) FROM (
  SELECT slot_name AS name, failover, active, invalidation_reason IS NOT NULL AS lost, pg_is_in_recovery() AS copy
  FROM pg_replication_slots
  WHERE slot_type = 'logical' AND NOT temporary AND slot_name !~ '^pg_\d+_sync_' AND (synced OR NOT pg_is_in_recovery())
  ORDER BY slot_name LIMIT 100) slot)";

std::vector<LogicalSlot> posted_slots(const Posting& posting, bool copies) {
  std::vector<LogicalSlot> slots;
  const auto rows = nlohmann::json::parse(posting.text, nullptr, false);
  for (const auto& row : rows) {
    const auto is = [&row](const char* key) {
      return row.contains(key) && row[key].is_boolean() && row[key].get<bool>();
    };
    if (row.contains("name") && row["name"].is_string() && is("copy") == copies)
      slots.push_back({row["name"].get<std::string>(), is("failover"), is("active"), is("lost")});
  }
  return slots;
}

class Capture : public Service {
 public:
  explicit Capture(const Surroundings& around) : around_(around), session_(around.context) {}

  void look(const supervisor::NodeStatus& status) override {
    const std::vector<Posting> postings = around_.board.read(kSlotsTopic, kSlotsHeardWithin);
    std::vector<LogicalSlot> slots;
    SlotCopies copies;
    for (const supervisor::MemberRow& member : status.members) {
      if (member.postgres == supervisor::PostgresRole::kUnknown)
        continue;
      if (member.node == status.self)
        ask();
      const bool standby = member.postgres == supervisor::PostgresRole::kReplica;
      if (standby && member.gossip == gossip::State::kAlive)
        copies.try_emplace(member.name);
      const Posting* posting =
          find_where(postings, [&](const Posting& one) { return one.node == member.node; });
      if (posting == nullptr)
        continue;
      for (const LogicalSlot& slot : posted_slots(*posting, standby)) {
        if (!standby)
          slots.push_back(slot);
        if (standby && !slot.lost)
          copies[member.name].insert(slot.name);
      }
    }
    found_ = judge_slots(slots, copies);
  }

  void describe(supervisor::NodeStatus& status) const override {
    for (const supervisor::Problem& problem : found_)
      status.add(problem);
  }

 private:
  void ask() {
    if (around_.context.settings.postgres_major < 17 || session_.busy() ||
        around_.context.now().boot < ask_at_)
      return;
    session_.run({kSlotsQuery}, [this](const SqlResult& rows) {
      const bool answered = rows && !rows->empty();
      around_.board.post(kSlotsTopic, answered ? rows->front().at(2) : "");
      if (!answered)
        return;
      if (rows->front().at(0) != "logical")
        ask_at_ = around_.context.now().boot + kAskForWalLevelEvery;
      // A slot moves on only at such a record. PostgreSQL writes one every 15 s, and none while it
      // is idle.
      if (rows->front().at(1) == "f" && std::ranges::count(found_, supervisor::Severity::kError,
                                                           &supervisor::Problem::severity) != 0)
        session_.run({"SELECT pg_log_standby_snapshot()"}, [](const SqlResult&) {});
    });
  }

  const Surroundings& around_;
  SqlSession session_;
  TimePoint ask_at_{};
  std::vector<supervisor::Problem> found_;
};

}  // namespace

std::unique_ptr<Service> make_capture(const Surroundings& surroundings) {
  return std::make_unique<Capture>(surroundings);
}

}  // namespace fluxpg::daemon
