#include "supervisor/daemon/runtime/node.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/daemon/os/state_file.hpp"
#include "supervisor/daemon/runtime/kept_name.hpp"
#include "supervisor/daemon/runtime/report_codec.hpp"

namespace fluxpg::daemon {

namespace {

Level level_of(supervisor::Say::Level level) {
  using Said = supervisor::Say::Level;
  return level == Said::kError     ? Level::kError
         : level == Said::kWarning ? Level::kWarning
                                   : Level::kInfo;
}

}  // namespace

void Node::drive(Inbox& inbox, bool gossiped) {
  failed_ = failed_ || performers_.identity_is_gone();
  if (failed_)
    return;
  const TimePoint now = context_.now().boot;
  if (gossiped || transport_due_ <= now)
    drive_transport();
  source_->set_urgent(agent_->awaits_list());
  source_->tick(now);
  do {
    for (; !inbox.empty() && !failed_; inbox.pop_front())
      handle(inbox.front());
    if (!failed_ && agent_->next_deadline() <= context_.now().boot)
      handle(supervisor::Tick{});
    if (!sent_)
      break;
    sent_ = false;
    // ZeroMQ signals new messages only once, and sending can use up that signal; so check for
    // messages again.
    drive_transport();
  } while (!inbox.empty() || sent_);
}

void Node::drive_transport() {
  const TimePoint now = context_.now().boot;
  transport_->drive(now);
  transport_due_ = now + transport_->wait_at_most();
}

TimePoint Node::next_deadline() const {
  return sent_ ? context_.now().boot
               : std::min({agent_->next_deadline(), source_->next_deadline(), transport_due_});
}

void Node::handle(const supervisor::Input& input) {
  for (const auto& action : agent_->handle(context_.now(), input)) {
    std::visit([this](const auto& a) { perform(a); }, action);
    if (failed_)
      return;
  }
}

void Node::each_second() {
  context_.later(seconds(1), [this] { each_second(); });
  probes_->look();
  performers_.tick();
  const supervisor::NodeStatus status = snapshot();
  for (const auto& output : outputs_)
    output->review(status);
  tell_waits(status);
}

// Only a primary that has other nodes asks them to hold new transactions.
void Node::prepare_stop(const std::function<void()>& done) {
  const supervisor::ClusterView& view = agent_->view();
  const auto* own = view.part_of<supervisor::RouteReport>(view.self());
  const bool is_primary = own != nullptr && own->state == ServerState::kPrimary;
  if (!is_primary || view.parts<supervisor::RouteReport>().size() < 2)
    return done();
  performers_.before_primary_stops(done);
}

void Node::take(const gossip::Bulletin& bulletin) {
  if (list_watch_ && list_watch_->take(bulletin))
    return;
  if (auto heard = report_in(bulletin))
    context_.feed(std::move(*heard));
}

void Node::perform(const supervisor::SendReport& send) {
  gossip::Bulletin bulletin = bulletin_of(parts_.identity->id(), send.cluster, send.part);
  for (const supervisor::SendReport::Reader& reader : send.readers) {
    bulletin.grace_ms = static_cast<std::uint32_t>(to_ms(reader.grace));
    perform(supervisor::Send{reader.endpoint, bulletin});
  }
}

void Node::perform(const supervisor::Send& send) {
  transport_->send(send.to, send.message);
  sent_ = true;
}

etcd::Access Node::access(const supervisor::EtcdTarget& target) const {
  const Settings& s = context_.settings;
  if (target.own)
    return {"http://" + s.etcd_local_address + ":" + std::to_string(s.ports.etcd_client), "",
            std::nullopt};
  const TlsFiles tls = etcd_tls(s);
  return {"https://" + target.host_name + ":" + std::to_string(target.endpoint.port),
          target.endpoint.address, http::Tls{tls.ca, tls.client_certificate, tls.client_key}};
}

void Node::perform(const supervisor::AskEtcd& ask) {
  etcd::ask(context_.http, access(ask.target), ask.call, ask.deadline,
            [this, id = ask.id](etcd::Result result) {
              context_.feed(supervisor::EtcdReplied{id, std::move(result)});
            });
}

void Node::perform(const supervisor::Persist& persist) {
  if (!parts_.damage.empty())
    return;  // the id is temporary, and the files stay as they are
  const auto saved = save_state(parts_.state_file, persist.state);
  if (saved)
    return;
  context_.log.write(Level::kError,
                     "This node cannot save its state to disk, so it stops: " + saved.error());
  failed_ = true;
}

void Node::perform(const supervisor::GiveFirstAid& aid) {
  performers_.perform(aid);
  probes_->forget_errors();
}

void Node::perform(const supervisor::TakeName& take) {
  if (const Done kept = keep_name(context_.settings, take.name); !kept)
    context_.log.write(Level::kError, kept.error());
  parts_.restart("Another node has the name " + self_.name + ", so that of this one is now " +
                 take.name);
}

void Node::perform(const supervisor::Say& say) {
  const Level level = level_of(say.level);
  const bool is_repeated = level == Level::kInfo && !repeats_.admits(context_.now().boot, say.text);
  context_.log.write(is_repeated ? Level::kDebug : level, say.text);
}

}  // namespace fluxpg::daemon
