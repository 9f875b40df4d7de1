// Measures whether the database works, and tells the agent and the other nodes.
#include <bit>
#include <set>
#include <utility>

#include "supervisor/core/postgres/health/cluster_view.hpp"
#include "supervisor/daemon/health/disk_keeper.hpp"
#include "supervisor/daemon/health/examiner.hpp"
#include "supervisor/daemon/health/pages/index_rebuilder.hpp"
#include "supervisor/daemon/health/pages/page_checker.hpp"
#include "supervisor/daemon/health/port_probes.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/patroni_client.hpp"
#include "supervisor/daemon/postgres/planned_changes.hpp"
#include "supervisor/daemon/postgres/report.hpp"

namespace fluxpg::daemon::health {
namespace {

constexpr const char* kTopic = "vitals";

class VitalsService : public Service {
 public:
  explicit VitalsService(const Surroundings& around)
      : around_(around),
        examiner_(around, [this] { publish(); }),
        keeper_(around, [this] { publish(); }),
        pages_(around),
        indexes_(around),
        ports_(around) {
    around.board.listen(kTopic, [this](const Posting& posting) { heard(posting); });
  }

  void look(const supervisor::NodeStatus& status) override {
    self_ = status.self;
    for (const Posting& posting : around_.board.read(kTopic, supervisor::health::kFresh)) {
      if (posting.node != self_)
        heard(posting);
    }
    examiner_.look(status, restart_is_announced(around_.board));
    pages_.look();
    indexes_.look(own_);
    ports_.look(status);
    publish();
    keeper_.take(own_.answers, own_.primary && around_.vitals().too_many_are_full());
    for (const supervisor::MemberRow& member : status.members) {
      if (around_.vitals().needs_opinion(member))
        ask_patroni(member);
    }
  }

  void describe(supervisor::NodeStatus& status) const override { ports_.describe(status); }

  void perform(const supervisor::Action& action) override {
    if (const auto* ask = std::get_if<supervisor::AskForSoundCopy>(&action))
      wants_sound_copy_ = ask->id;
    if (const auto* end = std::get_if<supervisor::EndQuery>(&action))
      keeper_.freeing_space().perform(*end);
    if (const auto* step = std::get_if<supervisor::FreeWal>(&action))
      keeper_.freeing_space().perform(*step);
    if (const auto* order = std::get_if<supervisor::GiveUpWayBack>(&action))
      keeper_.perform(*order);
  }

 private:
  TimePoint now() const { return around_.context.now().boot; }

  void heard(const Posting& posting) const {
    if (auto report = report_from(posting.text))
      around_.context.feed(
          supervisor::VitalsHeard{posting.node, posting.heard, std::move(*report), posting.age});
  }

  void publish() {
    if (!self_)
      return;
    Report report = examiner_.report();
    keeper_.fill(report);
    pages_.fill(report);
    ports_.fill(report);
    // Outside the image there is no module, so a restart would not help.
    report.lacks_module =
        report.lacks_module &&
        is_there(around_.context.settings.postgres_bin_dir + "/postgres-with-module");
    report.rebuilds = indexes_.is_busy();
    report.wants_sound_copy = wants_sound_copy_;
    if (const Report* primary = around_.vitals().report_of(around_.vitals().primary());
        primary != nullptr && !report.primary) {
      report.hears_primary = true;
      report.primary_commits = primary->commits();
    }
    around_.context.feed(supervisor::VitalsHeard{self_, now(), report});
    if (report.primary && report.fault.empty() != own_.fault.empty()) {
      around_.context.log.write(
          Level::kInfo, report.fault.empty()
                            ? "A new session can commit on this node."
                            : "A new session cannot commit on this node: " + report.fault + ".");
    }
    const int level = lag_level();
    const bool has_new_lag = std::exchange(lag_level_, level) != level;
    if (std::exchange(own_, report) != report || has_new_lag)
      around_.board.post(kTopic, daemon::to_text(report),
                         daemon::to_text(gist_of(report)) + std::to_string(level));
  }

  // Grows by one with each doubling of this standby's lag. That is news, because others choose
  // their reader and a successor by it.
  int lag_level() const {
    const double lag =
        around_.vitals().vitals_of(self_).value_or(supervisor::Vitals{}).lag_seconds.value_or(0);
    const double first_step =
        std::max(1.0, to_seconds(around_.context.settings.replica_max_lag) / 2);
    return static_cast<int>(std::bit_width(static_cast<std::uint64_t>(lag / first_step)));
  }

  // A daemon that must save its state hangs with its disk. Only an answer counts as evidence,
  // because silence may be a slow link.
  void ask_patroni(const supervisor::MemberRow& member) {
    const auto gossip = endpoint_from_text(member.endpoint);
    if (!gossip || !asked_.insert(member.node).second)
      return;
    const Endpoint patroni{gossip->address, around_.context.settings.host_ports.patroni};
    PatroniClient(around_.context)
        .ask_opinion(patroni, [this, node = member.node, name = member.name](const auto& opinion) {
          asked_.erase(node);
          if (opinion && opinion->name == name)
            around_.context.feed(supervisor::OpinionHeard{node, *opinion});
        });
  }

  const Surroundings& around_;
  Examiner examiner_;
  DiskKeeper keeper_;
  PageChecker pages_;
  IndexRebuilder indexes_;
  PortProbes ports_;
  std::uint64_t wants_sound_copy_ = 0;
  NodeId self_;
  Report own_;
  int lag_level_ = 0;
  std::set<NodeId> asked_;
};

}  // namespace

std::unique_ptr<Service> make_vitals(const Surroundings& around) {
  return std::make_unique<VitalsService>(around);
}

}  // namespace fluxpg::daemon::health
