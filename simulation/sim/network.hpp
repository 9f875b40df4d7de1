// The network between the hosts: delay, loss, duplicates, and cuts in one or both directions.
#pragma once

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <map>

#include "base/random.hpp"

namespace fluxpg::simulation {

struct LinkQuality {
  Duration delay = milliseconds(1);
  Duration jitter = milliseconds(20);
  std::uint32_t loss_per_mille = 0;  // only of gossip; etcd's connections send lost packets again
  std::uint32_t duplicate_per_mille = 0;
};

constexpr LinkQuality kFarApart{milliseconds(25), milliseconds(10)};

enum class Service : std::uint8_t {
  kGossip,
  kEtcd,
  kPatroni,
  kPostgres
};
inline constexpr std::array<Service, 4> kServices{Service::kGossip, Service::kEtcd,
                                                  Service::kPatroni, Service::kPostgres};

class Network {
 public:
  using Host = std::size_t;

  static constexpr Host kMostHosts = 128;

  void cut(Host from, Host to) { cuts_.set(at(from, to)); }
  void cut_both(Host a, Host b) { cut(a, b), cut(b, a); }
  void heal(Host from, Host to) { cuts_.reset(at(from, to)); }
  void heal_both(Host a, Host b) { heal(a, b), heal(b, a); }
  // Cuts one service. The others still pass.
  void cut(Host from, Host to, Service service) { cuts_of(service).set(at(from, to)); }
  void heal(Host from, Host to, Service service) { cuts_of(service).reset(at(from, to)); }
  // Nobody can connect to a closed port. Its host still calls out, and gets the answers.
  void close(Host host, Service service) { closed_[static_cast<std::size_t>(service)].set(host); }
  void open(Host host, Service service) { closed_[static_cast<std::size_t>(service)].reset(host); }
  bool is_closed(Host host, Service service) const {
    return closed_[static_cast<std::size_t>(service)][host];
  }
  void heal_all() {
    cuts_.reset(), service_cuts_ = {}, closed_ = {}, qualities_.clear(), one_way_.clear();
  }
  bool passes(Host from, Host to) const { return from == to || !cuts_[at(from, to)]; }
  bool passes(Host from, Host to, Service service) const {
    return passes(from, to) && !service_cuts_[static_cast<std::size_t>(service)][at(from, to)];
  }
  // True if `a` can open a connection to `b`.
  bool connects(Host a, Host b, Service service) const {
    return passes(a, b, service) && passes(b, a, service) && (a == b || !is_closed(b, service));
  }

  // Sets the quality of all links of this host.
  void set(Host host, const LinkQuality& quality) { qualities_[host] = quality; }
  void reset(Host host) { qualities_.erase(host); }
  // Sets the quality of one direction of one link.
  void set_one_way(Host from, Host to, const LinkQuality& quality) {
    one_way_[{from, to}] = quality;
  }
  void reset_one_way(Host from, Host to) { one_way_.erase({from, to}); }
  void set_all(const LinkQuality& quality) { common_ = quality; }

  Duration delay(Host from, Host to, Random& random) const {
    const LinkQuality& q = quality(from, to);
    return q.delay + random.below(q.jitter + milliseconds(1));
  }
  bool loses(Host from, Host to, Random& random) const {
    return random.below(1000) < quality(from, to).loss_per_mille;
  }
  bool doubles(Host from, Host to, Random& random) const {
    return random.below(1000) < quality(from, to).duplicate_per_mille;
  }
  // True if the link is fast and loses nothing, so that a missing answer has another reason.
  bool is_good(Host a, Host b) const {
    const auto good = [](const LinkQuality& q) {
      return q.loss_per_mille == 0 && q.delay + q.jitter <= milliseconds(200);
    };
    if (is_closed(a, Service::kGossip) || is_closed(b, Service::kGossip))
      return false;
    return passes(a, b) && passes(b, a) && good(quality(a, b)) && good(quality(b, a));
  }

 private:
  const LinkQuality& quality(Host from, Host to) const {
    if (!one_way_.empty()) {
      if (const auto found = one_way_.find({from, to}); found != one_way_.end())
        return found->second;
    }
    if (const auto found = qualities_.find(from); found != qualities_.end())
      return found->second;
    const auto found = qualities_.find(to);
    return found == qualities_.end() ? common_ : found->second;
  }
  static Host at(Host from, Host to) { return from * kMostHosts + to; }
  using Cuts = std::bitset<kMostHosts * kMostHosts>;
  Cuts& cuts_of(Service service) { return service_cuts_[static_cast<std::size_t>(service)]; }
  Cuts cuts_;
  std::array<Cuts, 4> service_cuts_;
  std::array<std::bitset<kMostHosts>, 4> closed_;
  std::map<Host, LinkQuality> qualities_;
  std::map<std::pair<Host, Host>, LinkQuality> one_way_;
  LinkQuality common_;
};

}  // namespace fluxpg::simulation
