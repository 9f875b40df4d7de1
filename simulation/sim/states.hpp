// The states of the protocol, and which of them a run has reached.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "gossip/verdict/types.hpp"
#include "supervisor/core/interface/action.hpp"

namespace fluxpg::simulation {

struct StateText {
  const char* name;
  const char* what;
  bool rare = false;  // a few hundred runs need not reach it
};

// All states, in the order of a decision. The default `fluxpg-sim run` must reach each one that is
// not rare.
const std::vector<StateText>& state_kinds();

class States {
 public:
  void reach(const std::string& name);  // one of state_kinds()
  void voted(const verdict::Vote& vote);
  void closed(record::Outcome outcome);
  void said(std::size_t host, supervisor::Say::Event event);
  const std::map<std::string, std::uint64_t>& reached() const { return reached_; }

 private:
  std::map<std::string, std::uint64_t> reached_;
  std::set<std::pair<Nonce, MemberId>> votes_;  // a vote may be sent several times
  std::optional<std::size_t> remover_;
};

}  // namespace fluxpg::simulation
