// Looks for what will stop the database or lose data: ids that run out, dead rows, collations,
// unlogged tables, too little memory.

#include "supervisor/daemon/os/memory.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/probes/database/warning_queries.hpp"
#include "supervisor/daemon/probes/probe.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kKillIsNews = std::chrono::hours(24);
constexpr std::size_t kMostWarnings = 12;  // so that they fit into a bulletin
// A round opens a session in each database. So its rest grows with its length.
constexpr Duration kLeastRest = seconds(20), kLeastRestAfterChange = seconds(1);
constexpr int kRestFactor = 200, kRestFactorAfterChange = 20;

class WarningsProbe final : public Probe {
 public:
  explicit WarningsProbe(const ProbeContext& around) : around_(around) {}

  void look() override {
    const TimePoint now = around_.context.now().boot;
    if (around_.server.state() != ServerState::kPrimary) {
      session_.reset();
      found_.clear();
      ended_at_ = {};
    } else if (!session_ && is_due(now)) {
      begin_round();
    }
    if (now >= count_kills_at_)
      count_kills(now);
    report(now);
  }

 private:
  bool is_due(TimePoint now) const {
    if (around_.server.changes() != changes_)
      return now - ended_at_ >= std::max(kLeastRestAfterChange, kRestFactorAfterChange * took_);
    return ended_at_ == TimePoint{} || now - ended_at_ >= std::max(kLeastRest, kRestFactor * took_);
  }

  void ask(const std::string& database, const char* query) {
    SqlLogin login = own_postgres(around_.context.settings);
    login["dbname"] = database;
    login["options"] += " -c lock_timeout=1s -c jit=off";
    session_.emplace(around_.context, login);
    session_->run({query}, [this, began = around_.context.now().boot](const SqlResult& rows) {
      // A wait for a lock costs nothing.
      took_ += std::min<Duration>(around_.context.now().boot - began, milliseconds(100));
      for (const auto& row : rows.value_or(SqlRows{})) {
        if (row.at(0) == "database") {
          databases_.push_back(row.at(1));
        } else {
          next_.push_back(row);
        }
      }
      go_on();
    });
  }

  void begin_round() {
    changes_ = around_.server.changes();
    took_ = {};
    next_.clear();
    databases_.clear();
    ask("postgres", kOfServer);
  }

  void go_on() {
    if (databases_.empty()) {
      found_ = std::move(next_);
      ended_at_ = around_.context.now().boot;
      return session_.reset();
    }
    const std::string database = std::move(databases_.back());
    databases_.pop_back();
    ask(database, kOfDatabase);
  }

  void count_kills(TimePoint now) {
    count_kills_at_ = now + seconds(3);
    const std::uint64_t kills = memory_kills();
    if (kills > kills_)
      killed_at_ = now;
    kills_ = kills;
  }

  void report(TimePoint now) const {
    SqlRows rows = found_;
    if (killed_at_ && now - *killed_at_ < kKillIsNews) {
      rows.push_back({"memory", "",
                      "the kernel has killed a process on " + around_.self.name +
                          " for lack of memory, " + std::to_string(kills_) +
                          " in all since the container's start. Its limit is " +
                          std::to_string(memory_limit() >> 20) + " MB"});
    }
    supervisor::WarningsReport said;
    for (const supervisor::WarningKind& kind : supervisor::kWarningKinds) {
      for (const auto& row : rows) {
        if (row.at(0) == kind.name && said.warnings.size() < kMostWarnings)
          said.warnings.push_back({row.at(0), row.at(1), plain_text(row.at(2), 900)});
      }
    }
    around_.report(said.warnings.empty() ? std::nullopt : std::optional(said));
  }

  const ProbeContext& around_;
  std::optional<SqlSession> session_;  // while a round runs
  std::vector<std::string> databases_;
  SqlRows next_, found_;
  std::uint64_t changes_ = 0;
  TimePoint ended_at_{};
  Duration took_{};
  std::uint64_t kills_ = 0;
  std::optional<TimePoint> killed_at_;
  TimePoint count_kills_at_{};
};

}  // namespace

std::unique_ptr<Probe> probe_warnings(const ProbeContext& around) {
  return std::make_unique<WarningsProbe>(around);
}

}  // namespace fluxpg::daemon
