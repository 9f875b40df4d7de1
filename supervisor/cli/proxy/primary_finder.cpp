#include "supervisor/cli/proxy/primary_finder.hpp"

#include <algorithm>
#include <thread>

#include "supervisor/cli/gossip_client.hpp"

namespace fluxpg::proxy {

namespace {

constexpr Duration kAskEvery = seconds(1);
constexpr Duration kQuestionTakes = seconds(4);  // three round trips, on a link that loses packets
constexpr Duration kUnlistedNodeStays = minutes(1);

Expected<bool, ConnectError> ask_if_primary(const NodePorts& node, const Authority& authority) {
  constexpr std::string_view kYes = "HTTP/1.x 200";
  const TimePoint deadline = cli::boot_now() + kQuestionTakes;
  auto stream = Stream::connect({node.address, node.patroni}, authority, {}, deadline);
  if (!stream)
    return unexpected(stream.error());
  const auto answer = stream->write("OPTIONS /primary HTTP/1.0\r\n\r\n", deadline)
                          ? stream->read(kYes.size(), deadline)
                          : std::nullopt;
  // A node whose Patroni is down closes the connection.
  return answer && answer->ends_with(" 200");
}

}  // namespace

void PrimaryFinder::list(const std::vector<NodePorts>& nodes) {
  const std::lock_guard lock(mutex_);
  for (auto& [node, watched] : nodes_)
    watched.is_listed = std::ranges::count(nodes, node) != 0;
  for (const NodePorts& node : nodes) {
    if (nodes_.try_emplace(node).second)
      std::thread([this, node] { watch(node); }).detach();
  }
}

void PrimaryFinder::watch(const NodePorts& node) {
  while (true) {
    const TimePoint began = cli::boot_now();
    const auto answer = ask_if_primary(node, authority_);
    {
      const std::lock_guard lock(mutex_);
      Watched& watched = nodes_.at(node);
      watched.was_asked = true;
      watched.error = answer ? std::nullopt : std::optional(answer.error());
      if (answer) {
        watched.answered_at = began;
        watched.primary_since =
            *answer ? std::optional(watched.primary_since.value_or(began)) : std::nullopt;
      }
      changed_.notify_all();
      if (!watched.is_listed && !answer && began - watched.answered_at > kUnlistedNodeStays) {
        nodes_.erase(node);
        return;
      }
    }
    std::this_thread::sleep_for(began + kAskEvery - cli::boot_now());
  }
}

// A primary that is cut off from the other nodes says so for some more seconds, but can no longer
// commit.
const PrimaryFinder::Nodes::value_type* PrimaryFinder::newest_primary() const {
  const Nodes::value_type* found = nullptr;
  for (const auto& each : nodes_) {
    if (each.second.error || !each.second.primary_since)
      continue;
    if (found == nullptr || each.second.primary_since > found->second.primary_since)
      found = &each;
  }
  return found;
}

std::optional<Endpoint> PrimaryFinder::primary() const {
  return await({}, {});
}

std::optional<Endpoint> PrimaryFinder::await(TimePoint confirmed_after, TimePoint deadline) const {
  std::unique_lock lock(mutex_);
  while (true) {
    const auto* found = newest_primary();
    if (found != nullptr && found->second.answered_at >= confirmed_after)
      return Endpoint{found->first.address, found->first.postgres};
    if (cli::boot_now() >= deadline)
      return std::nullopt;
    changed_.wait_for(lock, kAskEvery);
  }
}

void PrimaryFinder::await_first_answers() const {
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] {
    return newest_primary() != nullptr ||
           std::ranges::all_of(nodes_, [](const auto& each) { return each.second.was_asked; });
  });
}

bool PrimaryFinder::has_only_foreign_nodes() const {
  const std::lock_guard lock(mutex_);
  const auto is_verified = [](const auto& each) {
    return each.second.was_asked && !each.second.error;
  };
  const auto is_foreign = [](const auto& each) {
    return each.second.error && each.second.error->is_unverified;
  };
  return std::ranges::none_of(nodes_, is_verified) && std::ranges::any_of(nodes_, is_foreign);
}

std::string PrimaryFinder::why_none() const {
  if (has_only_foreign_nodes())
    return "The nodes' certificates do not belong to the file of --ca: save what `fluxpgctl ca` "
           "prints in a container of this app.";
  const std::lock_guard lock(mutex_);
  const auto fails = [](const auto& each) { return each.second.error.has_value(); };
  if (nodes_.empty() || !std::ranges::all_of(nodes_, fails))
    return "No node that answers is the primary: if that lasts, `fluxpgctl status` on a node says "
           "why.";
  const auto& [node, watched] = *nodes_.begin();
  return "No node answers at Patroni's port, for example " +
         to_text(Endpoint{node.address, node.patroni}) + " (" + watched.error->reason +
         "): if the hosts publish it at another number, give --patroni-port and --postgres-port.";
}

}  // namespace fluxpg::proxy
