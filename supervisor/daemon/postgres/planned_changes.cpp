// Passes `switchover [NODE]` and `restart [--pending]` to the agent, and answers with kUnderWay.
// `--progress` tells the result.
#include "supervisor/daemon/postgres/planned_changes.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/search.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/status/report/report.hpp"
#include "supervisor/daemon/status/status_answers.hpp"

namespace fluxpg::daemon {

namespace {

using supervisor::Work;

constexpr const char* kChangeTopic = "planned-change";

std::string announcement(Work work) {
  return nlohmann::json::array({to_text(work)}).dump();
}
std::vector<Posting> changing_nodes(const BulletinBoard& board) {
  return board.read(kChangeTopic, seconds(5));
}

class PlannedChanges final : public Service {
 public:
  explicit PlannedChanges(const Surroundings& around) : around_(around) {}

  std::optional<StatusReply> answer(const StatusRequest& request) override {
    if (request.verb != "switchover" && request.verb != "restart")
      return std::nullopt;
    const Work work = request.verb == "restart" ? Work::kRestart : Work::kSwitchover;
    const std::string argument = request.args.empty() ? "" : request.args.front();
    StatusReply reply = argument == "--progress" ? progress(work) : begin(work, argument);
    if (request.json) {
      const char* state = reply.exit == 0           ? "done"
                          : reply.exit == kUnderWay ? "under way"
                                                    : "failed";
      nlohmann::json answer{{"state", state}, {"detail", reply.body}};
      if (!warnings_.empty())
        answer["warnings"] = warnings_;
      reply.body = answer.dump(1, ' ', false, nlohmann::json::error_handler_t::replace);
    }
    return reply;
  }

 private:
  StatusReply progress(Work work) const {
    using State = supervisor::OrderView::State;
    const auto order = around_.status().order;
    if (!order || order->work != work)
      return {kExitDegraded, std::string("This node knows of no ") + to_text(work) +
                                 ". Its daemon may have restarted: see `fluxpgctl status`."};
    return {order->state == State::kDone       ? 0
            : order->state == State::kUnderWay ? kUnderWay
                                               : kExitDegraded,
            order->text};
  }

  StatusReply begin(Work work, std::string argument) {
    const supervisor::NodeStatus status = around_.status();
    if (work == Work::kRestart && !argument.empty() && argument != "--pending")
      return {kExitUsage, "restart takes `--pending` or nothing."};
    if (work == Work::kSwitchover && !argument.empty()) {
      const auto* named = find_where(status.members, [&](const supervisor::MemberRow& member) {
        return report::is_called(status, argument, member.name) ||
               member.endpoint.starts_with(argument + ":");
      });
      if (named == nullptr)
        return {kExitUnknownMember,
                "No node is called \"" + argument + "\": `fluxpgctl members` shows them."};
      argument = named->name;
    }
    const bool under_way =
        status.order && status.order->state == supervisor::OrderView::State::kUnderWay;
    if (under_way && work == status.order->work && argument == argument_)
      return progress(work);
    if (under_way || !changing_nodes(around_.board).empty())
      return {kExitDegraded, supervisor::kOtherWorkRuns};
    argument_ = argument;
    around_.context.feed(supervisor::WorkOrdered{work, work == Work::kSwitchover ? argument : "",
                                                 !argument.empty()});
    warnings_.clear();
    for (const supervisor::Problem& warning : status.warnings) {
      if (work == Work::kSwitchover && warning.code == "unlogged-tables")
        warnings_.push_back(warning.text);
    }
    std::string text;
    for (const std::string& warning : warnings_)
      text += "Warning: " + warning + ".\n";
    return {kUnderWay, text};
  }

  const Surroundings& around_;
  std::string argument_;  // of the last order
  std::vector<std::string> warnings_;
};

}  // namespace

void announce(BulletinBoard& board, const supervisor::AnnounceWork& announced) {
  board.post(kChangeTopic, announced.work ? announcement(*announced.work) : "");
}

bool restart_is_announced(const BulletinBoard& board) {
  return std::ranges::count(changing_nodes(board), announcement(Work::kRestart), &Posting::text) !=
         0;
}

std::unique_ptr<Service> make_planned_changes(const Surroundings& around) {
  return std::make_unique<PlannedChanges>(around);
}

}  // namespace fluxpg::daemon
