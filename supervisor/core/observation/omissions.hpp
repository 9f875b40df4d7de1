// Tells since when the Flux API has omitted an address, for decisions that cannot be undone.
//
// An answer counts only if it lists a node that this one hears. Otherwise this node may be the one
// that Flux has given up. Each answer that has the address ends its omission.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "discovery/types.hpp"

namespace fluxpg::supervisor {

class Omissions {
 public:
  void take(TimePoint now, const discovery::Good& answer, bool counts);
  // An operator says that the node at this address is gone for good.
  void declare(TimePoint now, const std::string& address) { declared_[address] = now; }
  void withdraw(const std::string& address) { declared_.erase(address); }
  // False if the node went on answering after that, as when the address was mistyped.
  bool is_declared(const std::string& address, TimePoint silent_since) const;

  // When the omission began, or `earliest` if that is later. nullopt: the answers that count have
  // not omitted the address for `window` since then, or too few backends have.
  std::optional<TimePoint> since(TimePoint now, const std::string& address, TimePoint earliest,
                                 Duration window) const;
  // TimePoint{}: no answer of the last hours has had it.
  TimePoint last_listed(const std::string& address) const;

 private:
  struct Address {
    TimePoint listed_at;
    TimePoint omitted_from = kNever;
  };
  struct Backend {
    TimePoint answered_at;
    TimePoint counted_at{};
  };

  std::map<std::string, Address> addresses_;
  std::map<std::string, Backend> backends_;
  TimePoint counted_from_ = kNever;  // without a long gap
  TimePoint counted_at_{};
  std::map<std::string, TimePoint> declared_;
};

}  // namespace fluxpg::supervisor
