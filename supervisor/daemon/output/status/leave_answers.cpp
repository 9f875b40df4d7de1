#include "supervisor/daemon/output/status/leave_answers.hpp"

#include "supervisor/daemon/output/report/report.hpp"
#include "supervisor/daemon/output/status/status_answers.hpp"

namespace fluxpg::daemon {

using supervisor::OperatorCommand;

StatusReply answer_leave(const StatusRequest& request, const supervisor::NodeStatus& snapshot,
                         const std::function<void(OperatorCommand)>& tell) {
  const std::string what = request.args.size() == 1 ? request.args.front()
                           : request.args.empty()   ? "begin"
                                                    : "";
  using State = supervisor::LeaveView::State;
  const bool leaves = snapshot.leave && snapshot.leave->state != State::kRefused;
  const bool left = snapshot.leave && snapshot.leave->state == State::kLeft;
  if (what == "begin") {
    tell({OperatorCommand::What::kLeave, ""});
    return {kUnderWay, ""};
  }
  if (what == "cancel") {
    tell({OperatorCommand::What::kCancelLeave, ""});
    if (!leaves)
      return {0, "This node does not leave: there is nothing to cancel."};
    return {0,
            left ? "This node joins the cluster again; `fluxpgctl status` shows what it waits for."
                 : "The leave is taken back. Had its removal been decided already, this node joins "
                   "again by itself."};
  }
  if (what != "progress")
    return {kExitUsage, "leave takes `--cancel` or nothing."};
  const std::string body =
      request.json ? report::leave_json(snapshot) : report::leave_text(snapshot);
  if (left)
    return {0, body};
  return {leaves ? kUnderWay : kExitDegraded, body};
}

}  // namespace fluxpg::daemon
