#include "supervisor/cli/all_nodes.hpp"

#include <algorithm>

#include "supervisor/cli/connection.hpp"

namespace fluxpg::cli {

namespace {

constexpr Duration kLookUpAgain = minutes(1);  // all known nodes may have been replaced
constexpr Duration kTick = milliseconds(5);

// The daemon on this machine has port 0. It is asked through its socket, because a host may not
// reach its own public address.
Expected<std::vector<Endpoint>, Failure> seeds_of(const Target& target) {
  if (!target.socket.empty())
    return std::vector<Endpoint>{{"this node", 0}};
  return find_daemons(target);
}

template <class T>
bool has_ended(const std::future<T>& work) {
  return work.valid() && work.wait_for(Duration::zero()) != std::future_status::timeout;
}

std::vector<NodeAnswer> one_per_node(const std::vector<Answer>& answers, const Roster& roster) {
  std::vector<NodeAnswer> result;
  for (const Answer& answer : answers) {
    if (roster.counts(answer.from))
      result.push_back({answer, roster.name(answer.from)});
  }
  return result;
}

}  // namespace

Expected<AllNodes, Failure> AllNodes::open(const Target& target) {
  auto seeds = seeds_of(target);
  if (!seeds)
    return unexpected(seeds.error());
  const auto keys = find_keys(target.app);
  if (!keys && target.socket.empty())
    return unexpected(keys.error());
  AllNodes nodes(target);
  nodes.roster_.seed(std::move(*seeds));
  if (!keys)
    nodes.no_keys_ = keys.error();
  const Duration patience =
      target.socket.empty() && target.connect.empty() ? kPatienceOnFlux : kShortPatience;
  nodes.client_ = std::make_unique<GossipClient>(keys.value_or(std::vector<net::CurveKeys>{}),
                                                 target.app, patience);
  return nodes;
}

void AllNodes::send(const daemon::StatusRequest& request) {
  renew_seeds();
  for (const Endpoint& to : roster_.to_ask())
    send(to, request);
}

void AllNodes::send(const Endpoint& to, const daemon::StatusRequest& request) {
  if (!owed_.emplace(to, request.verb).second)
    return;
  if (to.port == 0) {
    local_.push_back(std::async(std::launch::async, [socket = target_.socket, to, request] {
      return Answer{to, cli::ask(socket, request), request};
    }));
  } else if (no_keys_) {
    local_.push_back(std::async(
        std::launch::deferred,
        [answer = Answer{to, unexpected(no_keys_->sentence), request}] { return answer; }));
  } else {
    client_->send(to, request);
  }
}

void AllNodes::renew_seeds() {
  if (has_ended(lookup_)) {
    if (auto seeds = lookup_.get())
      roster_.seed(std::move(*seeds));
  }
  if (lookup_.valid() || boot_now() - looked_up_ < kLookUpAgain)
    return;
  looked_up_ = boot_now();
  lookup_ = std::async(std::launch::async, seeds_of, target_);
}

std::vector<Answer> AllNodes::receive(Duration at_most) {
  const TimePoint until = boot_now() + at_most;
  std::vector<Answer> answers;
  do {
    answers = client_->collect(local_.empty() ? until - boot_now() : kTick);
    for (std::future<Answer>& work : local_) {
      if (has_ended(work))
        answers.push_back(work.get());
    }
    local_.remove_if([](const std::future<Answer>& work) { return !work.valid(); });
  } while (answers.empty() && boot_now() < until);
  for (const Answer& answer : answers) {
    owed_.erase({answer.from, answer.request.verb});
    if (answer.request != status_as_json())
      continue;
    roster_.take(answer.from,
                 answer.reply ? std::optional(view_from_json(answer.reply->body).value_or(View{}))
                              : std::nullopt);
  }
  return answers;
}

std::vector<NodeAnswer> AllNodes::collect(Duration at_most) {
  return one_per_node(receive(at_most), roster_);
}

std::vector<NodeAnswer> AllNodes::ask(const daemon::StatusRequest& request) {
  std::vector<NodeAnswer> answers = one_per_node(ask_each_address(request), roster_);
  std::ranges::sort(answers, {}, &NodeAnswer::name);
  return answers;
}

std::vector<Answer> AllNodes::ask_each_address(const daemon::StatusRequest& request) {
  renew_seeds();
  std::set<Endpoint> asked;
  std::vector<Answer> answers;
  while (true) {
    for (const Endpoint& to : roster_.to_ask()) {
      if (!asked.insert(to).second)
        continue;
      send(to, request);
      send(to, status_as_json());
    }
    if (owed_.empty())
      return answers;
    for (const Answer& answer : receive(kTick)) {
      if (answer.request == request)
        answers.push_back(answer);
    }
  }
}

Answer AllNodes::first_answer(std::vector<Endpoint> daemons, const daemon::StatusRequest& request) {
  for (const Endpoint& to : daemons)
    send(to, request);
  std::optional<Answer> failure;
  while (!daemons.empty()) {
    for (const Answer& answer : receive(kTick)) {
      if (answer.request.verb != request.verb || std::erase(daemons, answer.from) == 0)
        continue;
      if (answer.reply)
        return answer;
      failure = failure.value_or(answer);
    }
  }
  return failure.value_or(Answer{});
}

Answer AllNodes::ask_one(const daemon::StatusRequest& request) {
  Answer answer = chosen_ ? first_answer({*chosen_}, request) : Answer{};
  if (answer.reply || !only_reads(request))
    return answer;
  renew_seeds();
  std::vector<Endpoint> others = roster_.to_ask();
  std::erase(others, chosen_);
  if (!others.empty())
    answer = first_answer(std::move(others), request);
  if (answer.reply)
    chosen_ = answer.from;
  return answer;
}

}  // namespace fluxpg::cli
