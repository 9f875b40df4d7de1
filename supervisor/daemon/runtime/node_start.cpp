// Puts a node together: its certificates, its gossip, the agent, and its source of nodes.
#include <fluxpg/contract.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <random>
#include <set>

#include "base/version.hpp"
#include "gossip/wire/codec.hpp"
#include "supervisor/daemon/config/mounts.hpp"
#include "supervisor/daemon/config/weak_secret.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"
#include "supervisor/daemon/os/volume/reserve.hpp"
#include "supervisor/daemon/os/volume/upgrade_files.hpp"
#include "supervisor/daemon/runtime/kept_name.hpp"
#include "supervisor/daemon/runtime/node.hpp"
#include "supervisor/daemon/runtime/own_variables.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kTouchEvery = seconds(10);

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
            if (!message)
              return unexpected(
                  std::string_view(*reasons->insert(wire::to_text(message.error())).first));
            return std::move(*message);
          }};
}

// A running node touches this file.
std::string last_run_file(const Settings& settings) {
  return settings.data_dir + "/last-run";
}

// Before this start. Without the file, or if the clock has gone back, that counts as a day.
Duration downtime(const Context& context) {
  constexpr Duration kUnknown = std::chrono::hours(24);
  struct stat found {};
  if (::stat(last_run_file(context.settings).c_str(), &found) != 0)
    return kUnknown;
  const Duration since = context.now().wall - wall_from_unix_ms(found.st_mtime * 1000);
  return since < Duration{} ? kUnknown : since;
}

}  // namespace

net::TransportConfig gossip_config(const ClusterKeys& keys) {
  net::TransportConfig config;
  config.keys = keys.curve;
  config.codec = codec();
  return config;
}

Expected<std::unique_ptr<Node>, std::string> Node::open(const Context& context,
                                                        ProcessControl& control, Parts parts) {
  std::unique_ptr<Node> node(new Node(context, control, std::move(parts)));
  const auto error = node->open_all();
  if (!error.empty())
    return unexpected(error);
  return node;
}

Node::Node(const Context& context, ProcessControl& control, Parts parts)
    : context_(context),
      control_(control),
      parts_(std::move(parts)),
      self_{host_name(parts_.identity->id()),
            kept_name(context.settings, parts_.state, parts_.identity->id(), parts_.address),
            parts_.address, parts_.listen},
      downtime_(downtime(context)) {
  touch_later();
}

// The first touch waits, too, so that the agent has saved its doubt by then.
void Node::touch_later() {
  context_.later(kTouchEvery, [this] {
    const std::string file = last_run_file(context_.settings);
    touching_.run([file] { return std::ofstream(file).good(); }, [](bool) {});
    touch_later();
  });
}

std::string Node::open_all() {
  const Now now = context_.now();
  const std::string weak = is_public(self_.address) ? weak_secret(context_.settings) : "";
  if (!weak.empty())
    weak_secret_ = weak_secret_sentence(weak, self_.address, true);
  // Flux replaces all containers at each change. Elsewhere, a bare `docker run` is a fair trial.
  if (context_.settings.patroni_manage && !context_.settings.flux_node_host_ip.empty())
    volume_flaw_ = why_not_lasting(context_.settings.postgres_data_dir);
  // Programs that still run need the certificates of the real id.
  const bool keeps_certificates =
      !parts_.damage.empty() && read_file(postgres_tls(context_.settings).key);
  const auto certificates =
      keeps_certificates ? Done()
                         : write_certificates(context_.settings, parts_.keys, self_, random_seed());
  if (!certificates)
    return certificates.error();

  if (const Done kept = keep_name(context_.settings, self_.name); !kept)
    context_.log.write(Level::kWarning, kept.error());

  net::TransportConfig config = gossip_config(parts_.keys);
  config.listen = {self_.listen, context_.settings.ports.gossip};
  auto transport = net::Transport::open(
      std::move(config),
      [this](gossip::Route route, gossip::Message message) {
        if (const auto* question = std::get_if<gossip::StatusLine>(&message))
          return answer(route, *question);
        if (const auto* bulletin = std::get_if<gossip::Bulletin>(&message))
          return take(*bulletin);
        context_.feed(supervisor::MessageReceived{route, std::move(message)});
      },
      [this](const Endpoint& endpoint, bool refused) {
        context_.feed(supervisor::ConnectionLost{endpoint, refused});
      });
  if (!transport)
    return transport.error();
  transport_ = std::move(*transport);

  agent_.emplace(agent_config(random_seed()), *parts_.identity, parts_.state, now);
  if (parts_.list == nullptr) {
    open_poll(random_seed());
  } else {
    open_list();
  }
  if (context_.settings.patroni_manage)
    context_.feed(own_variables(context_.settings, parts_.keys));
  probes_.emplace(context_, control_, self_, agent_->view(), disk_);
  open_outputs();
  context_.later({}, [this] { each_second(); });
  return "";
}

void Node::open_outputs() {
  const OutputContext& around = for_outputs_.emplace(context_, self_, agent_->view(),
                                                     interventions_, [this] { return snapshot(); });
  for (MakeOutput* make : {make_events, make_alerts, make_metrics})
    outputs_.push_back(make(around));
  if (!context_.settings.patroni_manage)
    return;
  for (MakeOutput* make : {make_logs, make_orders})
    outputs_.push_back(make(around));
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
  config.has_pool = has_pool(s);
  config.local_reads = s.local_reads;
  config.replica_max_lag = s.replica_max_lag;
  config.postgres_volume = postgres_reserve(s).volume;
  config.etcd_volume = etcd_reserve(s).volume;
  config.dumps = {dumps_are_wanted(s), s.dumps_every};
  config.sick_after = s.sick_after;
  config.etcd_quota = std::int64_t{s.etcd_quota_mb} << 20;
  config.setup = setup_steps(s);
  config.postgres_settings = postgres_settings(s.postgres_settings).value_or(PostgresSettings{});
  config.on_flux_host = !s.flux_node_host_ip.empty();
  config.was_down_for = downtime_;
  config.first_database = {.has_repository = std::filesystem::exists(FLUXPG_BACKUP_SETTINGS),
                           .restores = s.restores,
                           .expected_id = s.expected_system_id,
                           .until = end_of_day(s.new_database_until),
                           .accepts_public_secrets = s.accepts_public_secrets,
                           .lacks_volume = !volume_flaw_.empty()};
  config.damage = parts_.damage;
  config.rules = s.rules;
  config.placement = {s.primary_on, s.move_after, s.move_rest};
  if (s.patroni_manage)
    config.upgrade = {wanted_major(s), carried_majors(s), s.upgrade_after, read_upgrade_disk(s)};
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
  if (expected != 0)
    context_.feed(supervisor::InstancesKnown{expected});
  flux_watch_.emplace(context_.settings, self_.address);
  source_ = &poll_.emplace(
      poll_config(), seed,
      [this](http::Request request, http::Callback done) {
        const std::size_t route = request.url.rfind("/apps/appspecifications/");
        if (route == std::string::npos) {
          context_.http.start(std::move(request), std::move(done));
          return;
        }
        const std::string base_url = request.url.substr(0, route);
        context_.http.start(std::move(request),
                            [this, base_url, done = std::move(done)](const http::Result& result) {
                              app_watch_.take_specification(base_url, result);
                              if (result && result->status == 200)
                                flux_watch_->take_specification(result->body);
                              done(result);
                            });
      },
      [this](const discovery::Answer& answer) {
        flux_watch_->take(answer);
        context_.feed(supervisor::ListingAnswered{answer});
      },
      [this, expected](const Expected<std::uint32_t, discovery::Bad>& instances) {
        if (instances && expected == 0)
          context_.feed(supervisor::InstancesKnown{*instances, poll_->specification_backend()});
      });
}

void Node::open_list() {
  OwnList& list = *parts_.list;
  list.use({[this](const Endpoint& to, const gossip::Bulletin& call) {
              perform(supervisor::Send{to, call});
            },
            [this](const Endpoint& peer) { return transport_->contact(peer); }});
  list_watch_.emplace(
      context_, list,
      ListWatch::Host{parts_.identity->id(), self_.address, agent_->view(), parts_.restart});
  list.lookup().report_to(
      [this](const discovery::Answer& answer) {
        context_.feed(supervisor::ListingAnswered{answer});
      },
      [this](const auto& size) { context_.feed(supervisor::InstancesKnown{*size}); });
  source_ = &list.lookup();
}

}  // namespace fluxpg::daemon
