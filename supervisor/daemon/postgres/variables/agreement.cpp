#include "supervisor/daemon/postgres/variables/agreement.hpp"

#include <algorithm>

#include "base/base64.hpp"
#include "supervisor/daemon/postgres/variables/scram.hpp"

namespace fluxpg::daemon::variables {

namespace {

constexpr std::size_t kPrintBytes = 9;

template <class Condition>
std::string live_names(const std::vector<Peer>& peers, Condition condition) {
  std::string names;
  for (const Peer& peer : peers) {
    if (peer.lives() && condition(peer))
      names += (names.empty() ? "" : ", ") + peer.row.name;
  }
  return names;
}

}  // namespace

Prints prints_of(const std::vector<std::string>& keys, const std::string& name,
                 const std::string& value) {
  const std::string text = name + "=" + value;
  Prints prints;
  prints.reserve(keys.size());
  for (const std::string& key : keys)
    prints.push_back(to_base64(scram::hmac(key, text).substr(0, kPrintBytes)));
  return prints;
}

bool same_claim(const Claims& a, const Claims& b, const std::string& name) {
  if (!a.contains(name) || !b.contains(name))
    return a.contains(name) == b.contains(name);
  return std::ranges::find_first_of(a.at(name), b.at(name)) != a.at(name).end();
}

bool Peer::is_outside() const {
  return row.role == supervisor::EtcdRole::kNone && !is_primary() &&
         row.postgres != supervisor::PostgresRole::kReplica;
}

std::string Census::differing(const std::string& name) const {
  return live_names(others, [&](const Peer& peer) {
    return !peer.claims.empty() && !same_claim(self.claims, peer.claims, name);
  });
}

std::string Census::untold() const {
  return live_names(others,
                    [](const Peer& peer) { return peer.claims.empty() && !peer.is_outside(); });
}

bool Census::agreed(const std::string& name) const {
  int lead = self.row.role == supervisor::EtcdRole::kVoter ? 1 : 0;
  for (const Peer& peer : others) {
    if (peer.row.role == supervisor::EtcdRole::kVoter)
      lead += peer.lives() ? 1 : -1;
  }
  return lead > 0 && untold().empty() && differing(name).empty();
}

}  // namespace fluxpg::daemon::variables
