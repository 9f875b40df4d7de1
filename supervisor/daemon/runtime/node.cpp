#include "supervisor/daemon/runtime/node.hpp"

#include <algorithm>
#include <random>
#include <set>
#include <sstream>
#include <utility>

#include "base/version.hpp"
#include "gossip/wire/codec.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/state_file.hpp"
#include "supervisor/daemon/runtime/kept_name.hpp"
#include "supervisor/daemon/status/status_answers.hpp"
#include "supervisor/daemon/status/status_messages.hpp"

namespace fluxpg::runtime {

namespace {

constexpr Duration kWriteHostsAgain = seconds(2);

std::uint64_t random_seed() {
  std::random_device device;
  return (static_cast<std::uint64_t>(device()) << 32) | device();
}

// The transport keeps only views of the reasons, so the codec must own their texts.
net::Codec codec() {
  const auto reasons = std::make_shared<std::set<std::string>>();
  return {[](const gossip::Message& message) { return wire::encode(message); },
          [reasons](std::string_view frame) -> Expected<gossip::Message, std::string_view> {
            auto message = wire::decode(frame);
            if (!message) return unexpected(std::string_view(*reasons->insert(wire::to_text(message.error())).first));
            return std::move(*message);
          }};
}

Level level_of(supervisor::Say::Level level) {
  switch (level) {
    case supervisor::Say::Level::kInfo:
      return Level::kInfo;
    case supervisor::Say::Level::kWarning:
      return Level::kWarning;
    case supervisor::Say::Level::kError:
      return Level::kError;
  }
  return Level::kInfo;
}

}  // namespace

net::TransportConfig gossip_config(const ClusterKeys& keys) {
  net::TransportConfig config;
  config.keys = keys.curve;
  config.codec = codec();
  return config;
}

Expected<std::unique_ptr<Node>, std::string> Node::open(const Context& context, ProcessControl& control, Parts parts) {
  std::unique_ptr<Node> node(new Node(context, control, std::move(parts)));
  const auto error = node->open_all();
  if (!error.empty()) return unexpected(error);
  return node;
}

Node::Node(const Context& context, ProcessControl& control, Parts parts)
    : context_(context),
      parts_(std::move(parts)),
      self_{host_name(parts_.identity->id()), kept_name(context.settings, parts_.state, parts_.identity->id(), parts_.address),
            parts_.address, parts_.listen},
      etcd_(context, control, self_),
      patroni_(context, control, self_),
      haproxy_(context, control, self_, haproxy_socket(context)),
      probes_(context, control, self_.listen),
      setup_(context),
      wal_receiver_(context),
      settings_check_(context),
      reach_(context, [this] { return reachable_peers(); }),
      services_(context, control, self_,
                {parts_.identity->id(), [this] { return agent_->snapshot(context_.now()); },
                 [this](const Endpoint& to, const gossip::Bulletin& bulletin) {
                   perform(supervisor::Send{to, bulletin});
                 },
                 parts_.keys, [this](const std::string& password) { patroni_.replicate_with(password); },
                 [this](supervisor::NodeStatus status) { return completed(std::move(status)); },
                 [this]() -> const vitals::ClusterView& { return agent_->vitals(); }}),
      hosts_trouble_(context.log, context.settings.hosts_file + " can be written again.") {}

std::string Node::open_all() {
  const Now now = context_.now();
  const std::string weak = is_public(self_.address) ? weak_secret(context_.settings) : "";
  if (!weak.empty()) weak_secret_ = weak_secret_sentence(weak, self_.address, true);
  // Programs that still run need the certificates of the real id.
  const bool keeps_certificates = !parts_.damage.empty() && read_file(postgres_tls(context_.settings).key);
  const auto certificates = keeps_certificates ? Done() : write_certificates(context_.settings, parts_.keys, self_, random_seed());
  if (!certificates) return certificates.error();

  if (const Done kept = keep_name(context_.settings, self_.name); !kept) context_.log.write(Level::kWarning, kept.error());

  net::TransportConfig config = gossip_config(parts_.keys);
  config.listen = {self_.listen, context_.settings.ports.gossip};
  auto transport = net::Transport::open(
      std::move(config),
      [this](gossip::Route route, gossip::Message message) {
        if (const auto* question = std::get_if<gossip::StatusLine>(&message)) return answer(route, *question);
        if (const auto* bulletin = std::get_if<gossip::Bulletin>(&message)) {
          if (!list_watch_ || !list_watch_->take(*bulletin)) services_.take(*bulletin);
          return;
        }
        context_.feed(supervisor::MessageReceived{route, std::move(message)});
      },
      [this](const Endpoint& endpoint, bool refused) {
        context_.feed(supervisor::ConnectionLost{endpoint, refused});
      });
  if (!transport) return transport.error();
  transport_ = std::move(*transport);

  agent_.emplace(agent_config(random_seed()), *parts_.identity, parts_.state, now);
  parts_.list == nullptr ? open_poll(random_seed()) : open_list();
  probes_.start();
  reach_.start();
  if (context_.settings.patroni_manage) settings_check_.start();
  services_.start();
  return "";
}

supervisor::AgentConfig Node::agent_config(std::uint64_t seed) const {
  const Settings& s = context_.settings;
  supervisor::AgentConfig config;
  config.app = s.app;
  config.version = version();
  config.name = self_.name;
  config.address = self_.address;
  config.local_address = self_.listen;
  config.ports = s.host_ports;
  config.shadow = s.evictions == "shadow";
  config.runs_patroni = s.patroni_manage;
  config.quorum_commit = s.synchronous != "off";
  config.strict_commit = s.synchronous == "strict";
  config.automatic_recovery = s.recovery == "automatic";
  config.fast_failover = s.failover == "verdict";
  config.sick_after = s.sick_after;
  config.etcd_quota = std::int64_t{s.etcd_quota_mb} << 20;
  config.setup = setup_steps(s);
  config.postgres_settings = postgres_settings(s.postgres_settings).value_or(PostgresSettings{});
  config.damage = parts_.damage;
  config.rules = s.rules;
  config.gossip = s.gossip;
  config.listing = s.listing;
  config.seed = seed;
  return config;
}

discovery::PollConfig Node::poll_config() const {
  const Settings& s = context_.settings;
  discovery::PollConfig config;
  config.base_urls = s.flux_urls;
  config.app = s.app;
  config.schedule.period = s.flux_poll_period;
  config.schedule.retry = std::min(config.schedule.retry, s.flux_poll_period);
  config.schedule.hurry = std::min(config.schedule.hurry, s.flux_poll_period);
  config.schedule.urgent = std::min(config.schedule.urgent, s.flux_poll_period);
  config.schedule.hurry_for = s.listing.absence_window + seconds(15);
  // Must be below `retry`.
  config.deadline = std::min(s.flux_deadline, config.schedule.retry * 9 / 10);
  return config;
}

void Node::open_poll(std::uint64_t seed) {
  const std::uint32_t expected = context_.settings.rules.expected_nodes;
  if (expected != 0) context_.feed(supervisor::InstancesKnown{expected});
  source_ = &poll_.emplace(
      poll_config(), seed,
      [this](http::Request request, http::Callback done) {
        const bool of_specification = request.url.find("/appspecifications/") != std::string::npos;
        context_.http.start(std::move(request), [this, of_specification, done = std::move(done)](const http::Result& result) {
          if (of_specification && result && result->status == 200) published_secret_ = published_secret(result->body);
          done(result);
        });
      },
      [this](const discovery::Answer& answer) { context_.feed(supervisor::ListingAnswered{answer}); },
      [this, expected](const Expected<std::uint32_t, discovery::Bad>& instances) {
        if (instances && expected == 0) context_.feed(supervisor::InstancesKnown{*instances});
      });
}

void Node::open_list() {
  OwnList& list = *parts_.list;
  list.use({[this](const Endpoint& to, const gossip::Bulletin& call) {
              perform(supervisor::Send{to, call});
            },
            [this](const Endpoint& peer) { return transport_->contact(peer); }});
  const auto status = [this] { return agent_->snapshot(context_.now()); };
  list_watch_.emplace(context_, list, ListWatch::Host{parts_.identity->id(), self_.address, status, parts_.restart});
  list.lookup().report_to([this](const discovery::Answer& answer) { context_.feed(supervisor::ListingAnswered{answer}); },
                          [this](const auto& size) { context_.feed(supervisor::InstancesKnown{*size}); });
  source_ = &list.lookup();
}

void Node::drive(Inbox& inbox, bool gossiped) {
  failed_ = failed_ || etcd_.identity_is_gone();
  if (failed_) return;
  const TimePoint now = context_.now().boot;
  if (gossiped || transport_due_ <= now) drive_transport();
  source_->set_urgent(agent_->has_silent_voter());
  source_->tick(now);
  do {
    for (; !inbox.empty() && !failed_; inbox.pop_front()) handle(inbox.front());
    if (!failed_ && agent_->next_deadline() <= context_.now().boot) handle(supervisor::Tick{});
    if (!std::exchange(sent_, false)) break;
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
  return sent_ ? context_.now().boot : std::min({agent_->next_deadline(), source_->next_deadline(), transport_due_});
}

void Node::handle(const supervisor::Input& input) {
  for (const auto& action : agent_->handle(context_.now(), input)) {
    std::visit([this](const auto& a) { perform(a); }, action);
    if (failed_) return;
  }
}

// Answers fluxpgctl on another machine. Ignores a message that is not a request. Otherwise two
// daemons could answer each other for ever.
void Node::answer(gossip::Route route, const gossip::StatusLine& question) {
  const auto request = request_from_line(question.text);
  if (!request || !question_limit_.allows(context_.now().boot)) return;
  const bool refused = transport_->only_reads(route) && !only_reads(*request);
  const StatusReply reply =
      refused ? StatusReply{kExitUsage, "CLUSTER_READER_KEY can only read: `" + request->verb + "` needs the cluster secret."}
              : parts_.answer_status(*request);
  for (auto& part : to_messages(question.question, reply)) transport_->send(route, std::move(part));
  sent_ = true;
}

void Node::perform(const supervisor::Send& send) {
  transport_->send(send.to, send.message);
  sent_ = true;
}

etcd::Access Node::access(const supervisor::EtcdTarget& target) const {
  const Settings& s = context_.settings;
  if (target.own) return {"http://" + s.etcd_local_address + ":" + std::to_string(s.ports.etcd_client), "", std::nullopt};
  const render::TlsFiles tls = etcd_tls(s);
  return {"https://" + target.host_name + ":" + std::to_string(target.endpoint.port), target.endpoint.address,
          http::Tls{tls.ca, tls.client_certificate, tls.client_key}};
}

void Node::perform(const supervisor::AskEtcd& ask) {
  etcd::ask(context_.http, access(ask.target), ask.call, ask.deadline, [this, id = ask.id](etcd::Result result) {
    context_.feed(supervisor::EtcdReplied{id, std::move(result)});
  });
}

void Node::perform(const supervisor::Persist& persist) {
  if (!parts_.damage.empty()) return;  // the id is temporary, and the files stay as they are
  const auto saved = save_state(parts_.state_file, persist.state);
  if (saved) return;
  context_.log.write(Level::kError, "This node cannot save its state to disk, so it stops: " + saved.error());
  failed_ = true;
}

void Node::perform(const supervisor::WriteHosts& hosts) {
  hosts_ = hosts;
  write_hosts_file();
}

void Node::write_hosts_file() {
  const auto written = write_hosts(context_.settings, hosts_);
  hosts_trouble_.set(written ? "" : written.error());
  if (written || retries_hosts_) return;
  retries_hosts_ = true;
  context_.later(kWriteHostsAgain, [this] {
    retries_hosts_ = false;
    write_hosts_file();
  });
}

void Node::perform(const supervisor::EndWalReceiver& end) {
  // Without the new address in /etc/hosts, PostgreSQL would connect to the old primary again.
  write_hosts_file();  // another program may have changed the file
  if (!hosts_trouble_.sentence().empty()) return context_.feed(supervisor::WalReceiverEnded{hosts_trouble_.sentence()});
  wal_receiver_.end(end.primary);
}

void Node::perform(const supervisor::TakeName& take) {
  if (const Done kept = keep_name(context_.settings, take.name); !kept) context_.log.write(Level::kError, kept.error());
  parts_.restart("Another node has the name " + self_.name + ", so that of this one is now " + take.name);
}

void Node::perform(const supervisor::Say& say) { context_.log.write(level_of(say.level), say.text); }

std::vector<Reach::Peer> Node::reachable_peers() const {
  std::vector<Reach::Peer> peers;
  const auto snapshot = agent_->snapshot(context_.now());
  // With a closed peer port, a founding never gets so far that there are voters.
  const bool founds =
      snapshot.voters == 0 && std::ranges::count(snapshot.doing, supervisor::Activity::Kind::kFounding, &supervisor::Activity::kind) != 0;
  for (const auto& member : snapshot.members) {
    const bool serves = (founds || member.role == supervisor::EtcdRole::kVoter) && member.gossip == gossip::State::kAlive && member.node &&
                        member.node != snapshot.self;
    if (serves) peers.push_back({member.name, host_name(member.node), member.endpoint.substr(0, member.endpoint.rfind(':')), !founds});
  }
  return peers;
}

supervisor::NodeStatus Node::snapshot() const { return completed(services_.status()); }

supervisor::NodeStatus Node::completed(supervisor::NodeStatus snapshot) const {
  const std::string& self = self_.name;
  probes_.describe(snapshot);
  snapshot.add({"hosts-file", self, hosts_trouble_.sentence()});
  snapshot.add({"proxy-fails", self, haproxy_.trouble()});
  snapshot.add({"weak-secret", "", weak_secret_});
  if (!published_secret_.empty())
    snapshot.add({"weak-secret", "", published_secret_sentence(published_secret_), supervisor::Severity::kError, "published"});
  if (list_watch_) list_watch_->describe(snapshot);
  reach_.describe(snapshot);
  // docker/image/backup writes this file if backups are set up. The first line describes the
  // backups. Each further line is a problem.
  std::istringstream backups(read_file(context_.settings.backup_status_file).value_or(""));
  std::getline(backups, snapshot.backups);
  std::string problem;
  for (int line = 1; std::getline(backups, problem); ++line)
    snapshot.add({"backups-fail", "", problem, supervisor::Severity::kError, std::to_string(line)});
  snapshot.warn("restored-copy", "", spelling::trimmed(read_file(context_.settings.backup_status_file + ".copy").value_or("")));
  const std::string etcd_volume = context_.settings.etcd_data_dir.substr(0, context_.settings.etcd_data_dir.rfind('/'));
  for (const std::string& directory : {context_.settings.postgres_data_dir, etcd_volume}) {
    if (auto volume = volume_of(directory)) snapshot.volumes.push_back(std::move(*volume));
  }
  const vitals::Report* own = agent_->vitals().report_of(snapshot.self);
  const std::string low = disk_problem(snapshot.volumes);
  snapshot.add({"disk-low", self, low.empty() || own == nullptr || own->fills.empty() ? low : low + ". It holds " + own->fills});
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
  for (const auto& [reason, count] : c.malformed) counters["gossip_malformed." + reason] = count;
  return snapshot;
}

}  // namespace fluxpg::runtime
