// Carries out the actions of an agent: messages, requests to etcd, files and processes.
#include "simulation/sim/invariants.hpp"
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
constexpr unsigned kHostBits = 16;
constexpr Duration kShortestWrite = milliseconds(100);  // on a slow disk

etcd::Result failure(etcd::ErrorKind kind, std::string message) {
  return unexpected(etcd::Error{kind, std::move(message)});
}

template <class Action, class... These>
concept AnyOf = (std::same_as<Action, These> || ...);
// The model has no proxy, no cores, no files of reserves or secrets, and no logical slots.
template <class Action>
concept IsNotPlayed =
    AnyOf<Action, supervisor::RouteClients, supervisor::WatchServer, supervisor::LetPrimaryStop,
          supervisor::RunPool, supervisor::KeepPoolRole, supervisor::KillRouter,
          supervisor::EndConnections, supervisor::ShareCores, supervisor::ResizeReserves,
          supervisor::LimitDumps, supervisor::ReplicateWith, supervisor::KeepSecrets,
          supervisor::ReadSetupFiles, supervisor::AdvanceSlots>;

bool only_reads(const etcd::Call& call) {
  return std::holds_alternative<etcd::GetStatus>(call) ||
         std::holds_alternative<etcd::ListMembers>(call) ||
         std::holds_alternative<etcd::Range>(call);
}

bool decides_upgrade(const etcd::Call& call) {
  const auto* txn = std::get_if<etcd::Txn>(&call);
  const auto* put = txn == nullptr || txn->writes.empty()
                        ? nullptr
                        : std::get_if<etcd::Put>(&txn->writes.front());
  return put != nullptr && put->key == record::patroni_initialize_key(kApp) &&
         put->value != kDatabase;
}
}  // namespace

std::size_t Simulation::host_at(const std::string& address) const {
  for (std::size_t i = 0; i < hosts_.size(); ++i) {
    if (hosts_[i].address == address && !hosts_[i].is_twin)
      return i;
  }
  return hosts_.size();
}

std::size_t Simulation::host_called(const std::string& name) const {
  const auto is_called = [&name](const Host& host) { return host.name == name && !host.is_twin; };
  return static_cast<std::size_t>(std::ranges::find_if(hosts_, is_called) - hosts_.begin());
}

template <class Action>
void Simulation::dispatch(std::size_t index, Action& action) {
  if constexpr (requires { replication_->perform(index, action); }) {
    CHECK(replication_);
    replication_->perform(index, action);
  } else if constexpr (!IsNotPlayed<Action>) {
    perform(index, action);
  }
}

void Simulation::perform(std::size_t index, supervisor::Actions actions) {
  const std::uint64_t life = hosts_[index].life;
  for (std::size_t i = 0; i < actions.size(); ++i) {
    supervisor::Action& action = actions[i];
    if (auto& crash_in = hosts_[index].crash_in; crash_in && (*crash_in)-- == 0) {
      trace(index, "crashes between two actions");
      count("happened: crash between two actions");
      return kill_daemon(index);
    }
    invariants_->saw(index, action);
    std::visit([&](auto& what) { dispatch(index, what); }, action);
    if (!lives(index, life))
      return;
    if (!std::holds_alternative<supervisor::Persist>(action))
      continue;
    if (hosts_[index].crash_at_persist) {
      trace(index, "crashes right after it saved its state");
      count("happened: crash after Persist");
      return kill_daemon(index);
    }
    if (hosts_[index].disk_delay > Duration::zero()) {
      actions.erase(actions.begin(), actions.begin() + static_cast<std::ptrdiff_t>(i) + 1);
      return finish_writing(index, std::move(actions));
    }
  }
}

// The daemon waits for its disk. Later actions run after the write, and new messages wait in its
// sockets.
void Simulation::finish_writing(std::size_t index, supervisor::Actions rest) {
  Host& host = hosts_[index];
  host.daemon->writes = true;
  queue_.in(std::max(host.disk_delay, kShortestWrite),
            [this, index, life = host.life, rest = std::move(rest)]() mutable {
              if (!lives(index, life))
                return;
              if (hosts_[index].stopped || hosts_[index].daemon_hangs)
                return finish_writing(index, std::move(rest));
              count("happened: waited for the disk");
              hosts_[index].daemon->writes = false;
              perform(index, std::move(rest));
              if (lives(index, life) && !daemon_stands_still(index))
                read_inbox(index);
            });
}

void Simulation::perform(std::size_t index, supervisor::Send& action) {
  if (const auto* vote = std::get_if<verdict::Vote>(&action.message))
    states_.voted(*vote);
  if (const auto* endpoint = std::get_if<Endpoint>(&action.to)) {
    const std::size_t to = host_at(endpoint->address);
    // A message to the node's own address comes back, as it does on a real host.
    if (to < hosts_.size() && !network_.is_closed(to, Service::kGossip))
      send(index, to, 0, *endpoint, std::move(action.message));
    return;
  }
  const std::uint64_t route = std::get<gossip::Route>(action.to).value;
  const std::size_t to = (route & ((1U << kHostBits) - 1)) - 1;
  send(index, to, route >> kHostBits, {}, std::move(action.message));
}

void Simulation::perform(std::size_t from, const supervisor::SendReport& action) {
  for (const supervisor::SendReport::Reader& reader : action.readers) {
    const std::size_t to = host_at(reader.endpoint.address);
    if (to == hosts_.size() || !network_.passes(from, to, Service::kGossip) ||
        network_.loses(from, to, random_))
      continue;
    supervisor::ReportHeard heard{hosts_[from].signing->id(), action.part, action.cluster,
                                  reader.grace};
    queue_.in(network_.delay(from, to, random_),
              [this, to, input = supervisor::Input(std::move(heard))] {
                if (!network_.is_closed(to, Service::kGossip))
                  feed(to, hosts_[to].life, input);
              });
  }
}

// `to_life`: only this run of the daemon has the connection; 0: any run.
void Simulation::send(std::size_t from, std::size_t to, std::uint64_t to_life,
                      Endpoint endpoint,  // NOLINT: it is kept
                      gossip::Message message) {
  const std::size_t copies = network_.doubles(from, to, random_) ? 2 : 1;
  for (std::size_t i = 0; i < copies; ++i) {
    if (network_.loses(from, to, random_))
      continue;
    const std::uint64_t from_life = hosts_[from].life;
    const bool last = i + 1 == copies;
    gossip::Message one = last ? std::move(message) : message;  // NOLINT: moved only once
    queue_.in(network_.delay(from, to, random_),
              [this, from, from_life, to, to_life, endpoint, message = std::move(one)]() mutable {
                if (!hosts_[to].there || !network_.passes(from, to, Service::kGossip))
                  return;  // no answer at all
                if (!hosts_[to].daemon || (to_life != 0 && hosts_[to].life != to_life)) {
                  if (to_life == 0 && network_.passes(to, from, Service::kGossip) &&
                      hosts_[from].life == from_life)
                    refuse(from, endpoint, milliseconds(1));
                  return;
                }
                const gossip::Route back{(from_life << kHostBits) | (from + 1)};
                feed(to, hosts_[to].life, supervisor::MessageReceived{back, std::move(message)});
              });
  }
}

void Simulation::refuse(std::size_t index, const Endpoint& endpoint, Duration after) {
  const std::uint64_t life = hosts_[index].life;
  queue_.in(after, [this, index, life, endpoint] {
    feed(index, life, supervisor::ConnectionLost{endpoint, true});
  });
}

void Simulation::perform(std::size_t index, const supervisor::AskEtcd& action) {
  const etcd_model::Ticket ticket = ++last_ticket_;
  const std::size_t target = action.target.own ? index : host_at(action.target.endpoint.address);
  if (const auto vote = vote_left(action, hosts_[index].persistent.app))
    states_.voted(*vote);
  asked_[ticket] = {index, hosts_[index].life, action.id, target, now() + action.deadline};
  if (const auto* removal = std::get_if<etcd::RemoveMember>(&action.call))
    removals_awaited_[removal->id] = now() + action.deadline;
  if (now() + action.deadline < first_time_out_)
    plan_time_out(now() + action.deadline);
  if (target >= hosts_.size())
    return;
  if (!action.target.own && !action.target.host_name.empty() &&
      host_name(hosts_[target].signing->id()) != action.target.host_name) {
    return answer(ticket,
                  failure(etcd::ErrorKind::kUnreachable, "its certificate is for another name"),
                  milliseconds(5));
  }
  Duration delay = target == index ? hosts_[index].etcd_delay + random_.below(milliseconds(3))
                                   : network_.delay(index, target, random_);
  if (std::holds_alternative<etcd::RemoveMember>(action.call))
    delay += hosts_[index].removal_delay;
  if (hosts_[index].decision_delay != Duration::zero() && decides_upgrade(action.call))
    delay += hosts_[index].decision_delay;
  queue_.in(delay, [this, index, target, ticket, call = action.call] {
    ask(index, target, ticket, call);
  });
}

// One timer for all requests, because nearly all are answered before their deadline.
void Simulation::plan_time_out(TimePoint at) {
  first_time_out_ = at;
  queue_.set_timer(hosts_.size(), at);
}

void Simulation::time_out_requests() {
  std::vector<etcd_model::Ticket> late;
  TimePoint next = kNever;
  for (const auto& [ticket, asked] : asked_) {
    if (asked.deadline <= now()) {
      late.push_back(ticket);
    } else {
      next = std::min(next, asked.deadline);
    }
  }
  plan_time_out(next);
  for (const etcd_model::Ticket ticket : late)
    answer(ticket, failure(etcd::ErrorKind::kTimeout, "no answer in time"), Duration::zero());
}

void Simulation::ask(std::size_t index, std::size_t target, etcd_model::Ticket ticket,
                     const etcd::Call& call) {
  if (!hosts_[target].there || !network_.connects(index, target, Service::kEtcd))
    return;
  if (!answers(target)) {  // the request waits in the socket
    // A late answer to a read changes nothing. A late write still counts, so it is kept.
    if (only_reads(call) && asked_.count(ticket) == 0)
      return;
    queue_.in(milliseconds(100),
              [this, index, target, ticket, call] { ask(index, target, ticket, call); });
    return;
  }
  if (!etcd_.running(target))
    return answer(ticket, failure(etcd::ErrorKind::kUnreachable, "connection refused"),
                  milliseconds(1));
  etcd_.ask(now(), target, ticket, call);
  take_etcd_answers();
}

void Simulation::take_etcd_answers() {
  for (etcd_model::Answered& answered : etcd_.take_answers()) {
    const auto asked = asked_.find(answered.ticket);
    if (asked == asked_.end())
      continue;
    const std::size_t host = asked->second.host;
    const std::size_t target = asked->second.target;
    if (random_.below(1000) < hosts_[host].lost_answers_per_mille) {
      count("happened: lost answer of etcd");
      continue;
    }
    if (host != target && !network_.passes(target, host, Service::kEtcd))
      continue;
    const Duration delay = host == target ? milliseconds(1) + random_.below(milliseconds(4))
                                          : network_.delay(target, host, random_);
    answer(answered.ticket, std::move(answered.result), delay);
  }
}

// Only the first answer counts. A timeout is an answer, too.
void Simulation::answer(etcd_model::Ticket ticket, etcd::Result result, Duration after) {
  auto deliver = [this, ticket, result = std::move(result)]() mutable {
    const auto asked = asked_.find(ticket);
    if (asked == asked_.end())
      return;
    const Asked to = asked->second;
    asked_.erase(asked);
    feed(to.host, to.life, supervisor::EtcdReplied{to.request, std::move(result)});
  };
  if (after == Duration::zero())
    return deliver();
  queue_.in(after, std::move(deliver));
}

void Simulation::perform(std::size_t index, const supervisor::Persist& action) {
  hosts_[index].persistent = action.state;
}

void Simulation::perform(std::size_t index, const supervisor::RunEtcd& action) {
  trace(index, std::string("starts etcd") + (action.new_cluster      ? " as a founder"
                                             : etcd_.has_data(index) ? ""
                                                                     : " as a learner"));
  etcd_.start(now(), index,
              {action.name, action.peer_url, action.client_url, action.initial_cluster,
               action.new_cluster, action.token});
}

void Simulation::perform(std::size_t index, const supervisor::StopEtcd& action) {
  trace(index, "stops etcd: " + action.why);
  etcd_.stop(index, -1);
}

void Simulation::perform(std::size_t index, const supervisor::ArchiveEtcdData& action) {
  if (etcd_.running(index))
    return violate("no-data-touched-under-etcd",
                   hosts_[index].name + " moves data aside while etcd runs");
  trace(index, std::string("moves its etcd data aside: ") + to_text(action.why));
  etcd_.lose_disk(index);
}

void Simulation::perform(std::size_t index, const supervisor::RestoreEtcd& action) {
  const std::string& token = action.run.token;
  etcd_.stop(index, -1);
  const auto before = etcd_.identity(index);
  // Otherwise an earlier run of the daemon has done it.
  if (before && etcd_.clusters().at(before->first).token != token) {
    trace(index, "restores its copy of cluster " + to_text(before->first) + " as a new cluster");
    give_up_cluster_without_data();  // an earlier survivor may have been deleted as it recovered
    given_up_[before->first] = etcd_.clusters().at(before->first).log.size();
    const ClusterId made = etcd_.restore_snapshot(
        now(), index,
        {action.run.name, action.run.peer_url, action.run.client_url, {}, true, token});
    founded_ = &etcd_.clusters().at(made);
    const bool automatic = action.why == "recovered-automatically";
    count(automatic ? "happened: recovered automatically" : "happened: recovered by an operator");
    const bool claims_proof = automatic && !hosts_[index].persistent.restore_order()->lacks_proof;
    if (claims_proof && replication_ && replication_->missing_on(index) > 0)
      violate(
          "acknowledged-commits-survive",
          hosts_[index].name + " recovers the cluster by itself, and lacks acknowledged commits");
  }
  queue_.in(seconds(2), [this, index, life = hosts_[index].life, token,
                         error = std::string(before ? "" : "there is no etcd data")] {
    feed(index, life, supervisor::EtcdRestored{token, error});
  });
}

void Simulation::perform(std::size_t index, const supervisor::AskPostgres& action) {
  const std::size_t target = action.own ? index : host_at(action.endpoint.address);
  const bool answers = target < hosts_.size() && hosts_[target].there && hosts_[target].patroni &&
                       !hosts_[target].stopped &&
                       network_.connects(index, target, Service::kPatroni);
  std::optional<supervisor::PostgresPlace> place;
  if (answers)
    place = supervisor::PostgresPlace{supervisor::PostgresRole::kReplica, hosts_[target].system_id,
                                      hosts_[target].timeline, hosts_[target].lsn};
  std::map<std::string, bool> standbys;
  if (answers && replication_) {
    place = replication_->place(target);
    standbys = replication_->standbys_of(target);
  } else if (answers && hosts_[target].postgres_role == supervisor::PostgresRole::kPrimary) {
    place->role = supervisor::PostgresRole::kPrimary;
    for (const Host& host : hosts_) {
      if (&host != &hosts_[target] && host.there && !host.stopped && host.patroni)
        standbys[host.name] = true;
    }
  }
  queue_.in(answers ? milliseconds(20) : action.deadline,
            [this, index, life = hosts_[index].life, id = action.id, place, standbys] {
              feed(index, life, supervisor::PostgresReplied{id, place, standbys});
            });
}

void Simulation::perform(std::size_t index, const supervisor::Say& action) {
  states_.said(index, action.event);
  trace(index, action.text);
  if (!traps_.empty())
    spring_traps(index, action.event);
}

}  // namespace fluxpg::simulation
