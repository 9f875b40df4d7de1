#include "supervisor/daemon/runtime/node.hpp"

#include <algorithm>
#include <utility>

#include "supervisor/daemon/os/state_file.hpp"
#include "supervisor/daemon/runtime/kept_name.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kWriteHostsAgain = seconds(2);

Level level_of(supervisor::Say::Level level) {
  using Said = supervisor::Say::Level;
  return level == Said::kError     ? Level::kError
         : level == Said::kWarning ? Level::kWarning
                                   : Level::kInfo;
}

}  // namespace

void Node::drive(Inbox& inbox, bool gossiped) {
  failed_ = failed_ || etcd_.identity_is_gone();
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
    if (!std::exchange(sent_, false))
      break;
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

void Node::perform(const supervisor::Send& send) {
  transport_->send(send.to, send.message);
  sent_ = true;
}

etcd::Access Node::access(const supervisor::EtcdTarget& target) const {
  const Settings& s = context_.settings;
  if (target.own)
    return {"http://" + s.etcd_local_address + ":" + std::to_string(s.ports.etcd_client), "",
            std::nullopt};
  const render::TlsFiles tls = etcd_tls(s);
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

void Node::perform(const supervisor::WriteHosts& hosts) {
  hosts_ = hosts;
  write_hosts_file();
}

void Node::write_hosts_file() {
  const auto written = write_hosts(context_.settings, hosts_);
  hosts_trouble_.set(written ? "" : written.error());
  if (written || retries_hosts_)
    return;
  retries_hosts_ = true;
  context_.later(kWriteHostsAgain, [this] {
    retries_hosts_ = false;
    write_hosts_file();
  });
}

void Node::perform(const supervisor::EndWalReceiver& end) {
  // Without the new address in /etc/hosts, PostgreSQL would connect to the old primary again.
  write_hosts_file();  // another program may have changed the file
  if (!hosts_trouble_.sentence().empty())
    return context_.feed(supervisor::WalReceiverEnded{hosts_trouble_.sentence()});
  wal_receiver_.end(end.primary);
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
