// Passes `switchover [NODE]` and `restart [--pending]` to the agent, and answers with kUnderWay.
// `--progress` tells the result. It also takes `upgrade retry` and `upgrade cancel`.

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/search.hpp"
#include "supervisor/daemon/output/output.hpp"
#include "supervisor/daemon/output/report/report.hpp"
#include "supervisor/daemon/output/status/status_answers.hpp"

namespace fluxpg::daemon {

namespace {

using supervisor::UpgradeStage;
using supervisor::Work;

class Orders final : public Output {
 public:
  explicit Orders(const OutputContext& around) : around_(around) {}

  std::optional<StatusReply> answer(const StatusRequest& request) override {
    if (request.verb == "upgrade") {
      StatusReply reply = order_upgrade(request.args.size() == 1 ? request.args.front() : "");
      if (request.json)
        reply.body = nlohmann::json{{"accepted", reply.exit == 0}, {"detail", reply.body}}.dump(1);
      return reply;
    }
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
  StatusReply order_upgrade(const std::string& word) const {
    using What = supervisor::UpgradeOrdered::What;
    if (word != "retry" && word != "cancel")
      return StatusReply{kExitUsage, "upgrade takes `check`, `retry`, `cancel` or `extract`."};
    const auto upgrade = around_.status().upgrade;
    if (!upgrade)
      return StatusReply{kExitDegraded, "POSTGRES_VERSION on this node asks for no upgrade."};
    if (word == "retry") {
      if (upgrade->stage >= UpgradeStage::kNotes)
        return StatusReply{kExitDegraded, "An attempt is under way: see `fluxpgctl status`."};
      around_.context.feed(supervisor::UpgradeOrdered{What::kRetry});
      return StatusReply{
          0, "The upgrade is tried again once all nodes are ready: see `fluxpgctl status`."};
    }
    if (upgrade->stage == UpgradeStage::kOpens)
      return StatusReply{kExitDegraded, "The upgrade is decided, so it cannot be cancelled."};
    around_.context.feed(supervisor::UpgradeOrdered{What::kCancel});
    return StatusReply{0,
                       "The upgrade is cancelled, unless the primary decides it before it hears of "
                       "that: see `fluxpgctl status`."};
  }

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
    if (under_way || !around_.view.parts<supervisor::WorkReport>().empty())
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

  const OutputContext& around_;
  std::string argument_;  // of the last order
  std::vector<std::string> warnings_;
};

}  // namespace

std::unique_ptr<Output> make_orders(const OutputContext& around) {
  return std::make_unique<Orders>(around);
}

}  // namespace fluxpg::daemon
