#include "supervisor/daemon/output/status/status_answers.hpp"

#include <nlohmann/json.hpp>

#include "base/endpoint.hpp"
#include "supervisor/daemon/output/report/report.hpp"

namespace fluxpg::daemon {

using supervisor::NodeStatus;
using supervisor::OperatorCommand;

namespace {

constexpr std::size_t kExplainedAtMost = 5;

StatusReply usage(const std::string& sentence) {
  return {kExitUsage, sentence};
}

StatusReply explain(const StatusRequest& request, const NodeStatus& snapshot,
                    const Signing& verifier, const report::TextOptions& options) {
  if (request.args.size() != 1)
    return usage("explain needs one member: a node name, a node id, or an etcd member id.");
  const std::string& member = request.args.front();
  const auto decisions = report::select(report::all_decisions(snapshot), member);
  const bool was_replaced = report::is_called(snapshot, member, snapshot.replaced.name);
  std::string text = report::waits_text(snapshot, member, options);
  if (was_replaced)
    text += (text.empty() ? "" : "\n") + report::explain_text(snapshot.replaced, options);
  if (decisions.empty() && text.empty() && !report::knows(snapshot, member)) {
    return {kExitUnknownMember,
            "No member is called \"" + member +
                "\": `fluxpgctl members` shows the present ones, `fluxpgctl decisions` the past."};
  }
  if (decisions.empty() && request.json)
    return {0, "null"};
  if (decisions.empty() && !text.empty())
    return {0, text};
  if (decisions.empty())
    return {0, "No decision was ever made about " + member + "."};
  if (request.json)
    return {0, report::explain_json(decisions.front(), verifier,
                                    was_replaced ? snapshot.replaced : record::ReplacedPrimary{})};
  for (std::size_t i = 0; i < decisions.size() && i < kExplainedAtMost; ++i) {
    if (!text.empty())
      text += '\n';
    text += report::explain_text(decisions[i], verifier, report::names(snapshot), options);
  }
  return {0, text};
}

StatusReply evictions(const StatusRequest& request, const TellAgent& tell) {
  const std::string what = request.args.size() == 1 ? request.args.front() : "";
  if (what != "pause" && what != "resume")
    return usage("evictions needs `pause` or `resume`.");
  tell({what == "pause" ? OperatorCommand::What::kPauseEvictions
                        : OperatorCommand::What::kResumeEvictions,
        ""});
  return {0, "Asked to " + what + " evictions; `fluxpgctl status` shows when it is in force."};
}

StatusReply new_database(const NodeStatus& snapshot, const TellAgent& tell) {
  if (!snapshot.awaits_new_database)
    return {kExitDegraded,
            "Nothing was changed, because this node does not wait for that order. `fluxpgctl "
            "status` shows whether it has a database, or what it waits for."};
  tell({OperatorCommand::What::kNewDatabase});
  return {0, "The nodes may now make a new database; `fluxpgctl status` shows how far they are."};
}

StatusReply give_up(const std::string& address, const TellAgent& tell) {
  tell({OperatorCommand::What::kFoundWithout, address});
  return {0, "This node no longer waits for " + address +
                 " while that is silent; `fluxpgctl status` shows what else is waited for."};
}

StatusReply found(const StatusRequest& request, const NodeStatus& snapshot, const TellAgent& tell) {
  if (request.args == std::vector<std::string>{"--new-database"})
    return new_database(snapshot, tell);
  if (request.args.size() != 1 || !is_ipv4(request.args.front()))
    return usage("found needs `--without` and an IPv4 address, or `--new-database`.");
  return give_up(request.args.front(), tell);
}

// Passes the command to the agent, and reports the progress each time fluxpgctl asks.
StatusReply answer_leave(const StatusRequest& request, const NodeStatus& snapshot,
                         const TellAgent& tell) {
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
    return usage("leave takes `--cancel` or nothing.");
  const std::string body =
      request.json ? report::leave_json(snapshot) : report::leave_text(snapshot);
  if (left)
    return {0, body};
  return {leaves ? kUnderWay : kExitDegraded, body};
}

// Without `--app`, shows what is left. With it, passes the command to the agent, which checks
// everything again before it acts.
StatusReply recover(const StatusRequest& request, const NodeStatus& snapshot, const TellAgent& tell,
                    const report::TextOptions& options) {
  if (request.args.size() == 2 && request.args[0] == "--without" && is_ipv4(request.args[1]))
    return give_up(request.args[1], tell);
  supervisor::RecoverOrder order;
  for (std::size_t i = 0; i < request.args.size(); ++i) {
    const std::string& word = request.args[i];
    if (word == "--rejoin" && request.args.size() == 1) {
      tell({OperatorCommand::What::kRejoin});
      return {0,
              "If this node's cluster was given up for a recovered one, it sets its old data aside "
              "and joins; `fluxpgctl status` shows it."};
    }
    const bool known = word == "--app" || word == "--although-they-may-live";
    if (!known || ++i == request.args.size())
      return usage(
          "recover knows `--app NAME`, `--although-they-may-live ADDRESS`, and on their own "
          "`--without ADDRESS` and `--rejoin`.");
    if (word == "--app")
      order.app = request.args[i];
    if (word != "--app")
      order.although.push_back(request.args[i]);
  }
  if (order.app.empty()) {
    const std::string obstacle = supervisor::recover_obstacle(snapshot.loss, order.although);
    const std::string body = request.json ? report::recover_json(snapshot, obstacle)
                                          : report::recover_text(snapshot, obstacle, options);
    return {obstacle.empty() ? 0 : kExitDegraded, body};
  }
  const std::string refusal = supervisor::recover_refusal(snapshot.loss, snapshot.app, order);
  if (!refusal.empty())
    return {kExitDegraded, refusal};
  OperatorCommand says{OperatorCommand::What::kRecover};
  says.recover = std::move(order);
  tell(std::move(says));
  return {0,
          "Recovering: the snapshot is taken and restored under a new token; `fluxpgctl status` "
          "shows how far it is."};
}

}  // namespace

StatusReply answer(const StatusRequest& request, const NodeStatus& snapshot,
                   const Signing& verifier, const TellAgent& tell) {
  const std::string& verb = request.verb;
  const report::TextOptions options{request.width, request.color};
  const bool json = request.json;
  if (verb == "status")
    return {report::exit_code(snapshot),
            json ? report::status_json(snapshot) : report::status_text(snapshot, options)};
  if (verb == "members")
    return {report::exit_code(snapshot),
            json ? report::members_json(snapshot) : report::members_text(snapshot, options)};
  if (verb == "matrix")
    return {0, json ? report::matrix_json(snapshot) : report::matrix_text(snapshot, options)};
  if (verb == "decisions")
    return {0, json ? report::decisions_json(snapshot) : report::decisions_text(snapshot, options)};
  if (verb == "metrics")
    return {0, report::metrics(snapshot)};
  if (verb == "explain")
    return explain(request, snapshot, verifier, options);
  if (verb == "evictions")
    return evictions(request, tell);
  if (verb == "found")
    return found(request, snapshot, tell);
  if (verb == "leave")
    return answer_leave(request, snapshot, tell);
  if (verb == "recover")
    return recover(request, snapshot, tell, options);
  return usage("fluxpgd does not know the verb \"" + verb + "\".");
}

StatusReply answer_while_starting(const StatusRequest& request, const std::string& app,
                                  const std::string& why) {
  const bool known = request.verb == "status" || request.verb == "members";
  const std::string sentence = "fluxpgd is starting: " + why;
  if (!known || !request.json)
    return {kExitDegraded, sentence};
  const supervisor::Code starting = "starting";
  const nlohmann::json body = {{"app", app},
                               {"health", "degraded"},
                               {"voters", 0},
                               {"voters_live", 0},
                               {"failures_survivable", 0},
                               {"cluster_id", nullptr},
                               {"self", nullptr},
                               {"remover", nullptr},
                               {"epoch", 0},
                               {"open_decision", nullptr},
                               {"evictions", "enforce"},
                               {"members", nlohmann::json::array()},
                               {"problems", {sentence}},
                               {"conditions",
                                {{{"code", starting.text()},
                                  {"node", nullptr},
                                  {"severity", "error"},
                                  {"text", sentence},
                                  {"remedy", starting.remedy()}}}}};
  return {kExitDegraded, body.dump(1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

}  // namespace fluxpg::daemon
