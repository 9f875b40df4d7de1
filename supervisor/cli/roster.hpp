// Knows where the daemons of a cluster are, from a few first addresses and from the daemons' own
// answers. It does no I/O.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.hpp"
#include "supervisor/cli/view.hpp"

namespace fluxpg::cli {

class Roster {
 public:
  // The addresses of the command line or of the Flux API. They are asked for ever, because all
  // other nodes may die.
  void seed(std::vector<Endpoint> seeds);
  // Takes a daemon's status. nullopt: it did not answer.
  void take(const Endpoint& from, std::optional<View> view);

  std::vector<Endpoint> to_ask() const;
  // True for one address of each node. False for a second address, and for a silent seed that the
  // cluster does not know.
  bool counts(const Endpoint& at) const;
  // False for a member's address if that member answers at another one, unless it is a seed.
  bool should_answer(const Endpoint& at) const;
  // The address as text, until a daemon has told the name.
  std::string name(const Endpoint& at) const;
  // Members that cannot be asked: no daemon has heard them since its start.
  std::vector<std::string> without_address() const;

 private:
  struct Entry {
    std::string name;
    std::optional<View> view;  // nullopt: it is silent, or was not asked yet
    bool named = false;  // it is a member for a daemon that answers, or for the last one that did
  };
  void update();

  std::vector<Endpoint> seeds_;
  std::map<Endpoint, Entry> entries_;
};

}  // namespace fluxpg::cli
