// Adds to the agent's status what only the daemon knows, and gives it to those who ask through
// gossip.
#include "base/text.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/output/report/text.hpp"
#include "supervisor/daemon/output/status/status_answers.hpp"
#include "supervisor/daemon/runtime/node.hpp"

namespace fluxpg::daemon {

// Answers fluxpgctl on another machine. Ignores a message that is not a request. Otherwise two
// daemons could answer each other for ever.
void Node::answer(gossip::Route route, const gossip::StatusLine& question) {
  const auto request = request_from_line(question.text);
  if (!request || !question_limit_.allows(context_.now().boot))
    return;
  const bool refused = transport_->only_reads(route) && !only_reads(*request);
  const StatusReply reply =
      refused ? StatusReply{kExitUsage, "CLUSTER_READER_KEY can only read: `" + request->verb +
                                            "` needs the cluster secret."}
              : parts_.answer_status(*request);
  for (auto& part : to_messages(question.question, reply))
    transport_->send(route, std::move(part));
  sent_ = true;
}

// Flux's page shows the container's log, so that is where its user looks first.
void Node::tell_waits(const supervisor::NodeStatus& status) {
  const auto contact_of = [this](const Endpoint& peer) { return transport_->contact(peer); };
  const bool needs_causes = flux_watch_ && status.health() != supervisor::Health::kHealthy;
  const std::vector<Advice> causes =
      needs_causes ? flux_watch_->advice(status, contact_of) : std::vector<Advice>();
  for (const std::string& line : wait_log_.take(context_.now().boot, status, causes))
    context_.log.write(Level::kWarning, printable(line));
  if (wait_log_.has_ended())
    context_.log.write(Level::kInfo, "The cluster is healthy.");
}

std::optional<StatusReply> Node::ask_outputs(const StatusRequest& request) {
  for (const auto& output : outputs_) {
    if (auto reply = output->answer(request))
      return reply;
  }
  return std::nullopt;
}

supervisor::NodeStatus Node::snapshot() const {
  supervisor::NodeStatus snapshot = agent_->snapshot(context_.now());
  const std::string& self = self_.name;
  probes_->describe(snapshot);
  performers_.describe(snapshot);
  for (const auto& output : outputs_)
    output->describe(snapshot);
  snapshot.add({"weak-secret", "", weak_secret_});
  app_watch_.describe(snapshot);
  if (!volume_flaw_.empty())
    snapshot.add({"no-volume", self,
                  "the next change of the app deletes " + context_.settings.postgres_data_dir +
                      ", because " + volume_flaw_});
  if (list_watch_)
    list_watch_->describe(snapshot);

  const net::Counters& c = transport_->counters();
  auto& counters = snapshot.counters;
  counters["gossip_sent"] = c.sent;
  counters["gossip_received"] = c.received;
  counters["gossip_bytes_sent"] = c.bytes_sent;
  counters["gossip_bytes_received"] = c.bytes_received;
  counters["gossip_send_dropped"] = c.send_dropped;
  counters["gossip_stale_route"] = c.stale_route;
  counters["gossip_auth_refused"] = c.auth_refused;
  counters["gossip_handshake_failed"] = c.handshake_failed;
  for (const auto& [reason, count] : c.malformed)
    counters["gossip_malformed." + reason] = count;
  return snapshot;
}

}  // namespace fluxpg::daemon
