// Measures whether the database works, tells the other nodes, and reports a sick primary to the agent.
#include <set>
#include <utility>

#include "base/search.hpp"
#include "supervisor/core/postgres/health/cluster_view.hpp"
#include "supervisor/daemon/health/disk_keeper.hpp"
#include "supervisor/daemon/health/examiner.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/patroni_answer.hpp"

namespace fluxpg::runtime {
namespace vitals {
namespace {

constexpr const char* kTopic = "vitals";
constexpr Duration kOpinionDeadline = seconds(4);
constexpr Duration kStandbysSettle = seconds(5);  // until their reports show the last writes
constexpr Duration kHandOverAgain = minutes(1);

class VitalsService : public Service {
 public:
  explicit VitalsService(const Surroundings& around)
      : around_(around), examiner_(around, [this] { publish(); }), keeper_(around, [this] { publish(); }) {
    around.board.listen(kTopic, [this](const Posting& posting) {
      if (const auto report = report_from(posting.text)) view_.take(posting.node, posting.heard, *report);
      judge();
    });
  }

  void look(const supervisor::NodeStatus& status) override {
    self_ = status.self;
    for (const Posting& posting : around_.board.read(kTopic, kFresh)) {
      const auto report = posting.node == self_ ? std::nullopt : report_from(posting.text);
      if (report) view_.take(posting.node, posting.heard, *report);
    }
    view_.advance(now());
    examiner_.look(status);
    publish();
    keeper_.take(own_.answers, own_.primary && view_.too_many_are_full());
    for (const supervisor::MemberRow& member : status.members) {
      if (view_.needs_opinion(member)) ask_patroni(member);
    }
    hand_over_if_full(status);
  }

  void describe(supervisor::NodeStatus& status) const override { view_.describe(status); }

 private:
  TimePoint now() const { return around_.context.now().boot; }

  void publish() {
    if (!self_) return;
    Report report = examiner_.report();
    keeper_.fill(report);
    if (const Report* primary = view_.report_of(view_.primary()); primary != nullptr && !report.primary) {
      report.hears_primary = true;
      report.primary_commits = primary->commits();
    }
    view_.take(self_, now(), report);
    if (report.primary && report.fault.empty() != own_.fault.empty()) {
      around_.context.log.write(Level::kInfo, report.fault.empty() ? "A new session can commit on this node."
                                                                   : "A new session cannot commit on this node: " + report.fault + ".");
    }
    if (std::exchange(own_, report) != report) around_.board.post(kTopic, to_text(report));
    judge();
  }

  void judge() {
    const supervisor::PrimarySick verdict = view_.verdict(self_, around_.context.settings.sick_after);
    if (verdict.node && verdict.node != sick_) around_.context.log.write(Level::kWarning, "The primary is sick: " + verdict.why + ".");
    if (std::exchange(sick_, verdict.node) || verdict.node) around_.context.feed(verdict);
  }

  // A daemon that must save its state hangs with its disk. Only an answer counts as evidence, because silence may be a slow link.
  void ask_patroni(const supervisor::MemberRow& member) {
    const auto gossip = endpoint_from_text(member.endpoint);
    if (!gossip || !asked_.insert(member.node).second) return;
    const Settings& settings = around_.context.settings;
    http::Request request = ask_other_patroni(settings, {gossip->address, settings.host_ports.patroni}, kOpinionDeadline);
    request.url = request.url.substr(0, request.url.rfind('/')) + "/vitals";
    around_.context.http.start(std::move(request), [this, node = member.node, name = member.name](const http::Result& result) {
      asked_.erase(node);
      const auto opinion = result ? opinion_from(result->body) : std::nullopt;
      if (opinion && opinion->name == name) view_.take(node, now(), *opinion);
      judge();
    });
  }

  void hand_over_if_full(const supervisor::NodeStatus& status) {
    full_.set(own_.primary && own_.answers && own_.lacks_mb != 0, now());
    if (full_.length(now()) < kStandbysSettle || now() < hand_over_at_ || status.evictions == supervisor::Evictions::kPaused) return;
    const NodeId heir = view_.roomiest_standby();
    const auto* member = find_where(status.members, [&heir](const auto& row) { return heir && row.node == heir; });
    if (member == nullptr) return;
    hand_over_at_ = now() + kHandOverAgain;
    const StatusReply reply = around_.ask({"switchover", {member->name}}).value_or(StatusReply{});
    around_.context.log.write(Level::kWarning, "The disk is full, and " + member->name + " has room to take over. " + reply.body);
  }

  const Surroundings& around_;
  Examiner examiner_;
  DiskKeeper keeper_;
  ClusterView view_;
  NodeId self_, sick_;
  Report own_;
  std::set<NodeId> asked_;
  Spell full_;
  TimePoint hand_over_at_;
};

}  // namespace
}  // namespace vitals

std::unique_ptr<Service> make_vitals(const Surroundings& around) { return std::make_unique<vitals::VitalsService>(around); }

}  // namespace fluxpg::runtime
