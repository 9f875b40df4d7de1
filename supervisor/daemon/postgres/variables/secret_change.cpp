#include "supervisor/daemon/postgres/variables/secret_change.hpp"

#include <algorithm>
#include <tuple>

namespace fluxpg::daemon::variables {

namespace {

// The lowest goes next. The primary is the last of each stage, so that it hands over only once.
std::tuple<Prints, bool, NodeId> turn(const Peer& peer) {
  return {peer.claims.contains(kSecretStage) ? peer.claims.at(kSecretStage) : Prints{},
          peer.is_primary(), peer.row.node};
}

bool takes_part(const Peer& peer) {
  return peer.lives() && !peer.claims.empty();
}

// True unless it has left, is forgotten by etcd and Flux, or another node has its address.
bool is_expected(const Peer& peer, const Census& census) {
  if (peer.row.role != supervisor::EtcdRole::kNone)
    return true;
  const auto replaces = [&](const Peer& other) {
    return other.row.node != peer.row.node && other.row.name == peer.row.name && other.lives();
  };
  return peer.row.listed == discovery::Presence::kListed &&
         peer.row.gossip != gossip::State::kLeft && !replaces(census.self) &&
         std::ranges::none_of(census.others, replaces);
}

}  // namespace

std::string secret_stage(const std::vector<std::string>& secrets, const std::string& wanted) {
  if (secrets.front() != wanted)
    return "1";
  return secrets.size() > 1 ? "2" : "3";
}

std::vector<std::string> next_secrets(std::vector<std::string> secrets, const std::string& wanted) {
  if (secrets.front() == wanted)
    return {wanted};
  std::erase(secrets, wanted);
  secrets.insert(secrets.begin(), wanted);
  return secrets;
}

SecretStep secret_step(const Census& census) {
  if (const std::string names = census.differing(kWantedSecret); !names.empty())
    return {std::nullopt, "the same password on " + names};
  // A node that was away during the whole change gets no bulletins either, but it does not serve.
  if (const std::string names = census.untold(); !names.empty() && census.self.serves())
    return {std::nullopt, "news from " + names};
  std::string unwell = census.self.serves() ? "" : census.self.row.name;
  bool next = true;
  for (const Peer& peer : census.others) {
    if (takes_part(peer) && turn(peer) < turn(census.self))
      next = false;
    if (is_expected(peer, census) && !(takes_part(peer) && peer.serves()))
      unwell = peer.row.name;
  }
  if (unwell.empty())
    return {next ? std::optional(kCalm) : std::nullopt, ""};
  const bool first_step = census.self.claims.at(kSecretStage) == Prints{"1"};
  return {next && first_step ? std::optional(kPatienceWithUnwell) : std::nullopt,
          "a working database on " + unwell};
}

}  // namespace fluxpg::daemon::variables
