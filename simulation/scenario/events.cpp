#include "simulation/scenario/events.hpp"

namespace fluxpg::scenario {

const std::map<std::string, std::vector<std::string>>& event_messages() {
  static const std::map<std::string, std::vector<std::string>> kMessages = {
      {"decided", {"decided: "}},
      {"member_remove_called", {"calling: etcdctl member remove"}},
      {"learner_add_called", {"calling: etcdctl member add"}},
      {"promote_called", {"calling: etcdctl member promote"}},
      {"done", {"closed as done"}},
      {"refuted", {"closed as refuted"}},
      {"voided", {"closed as void"}},
      {"remover_elected", {"this node is the remover now"}},
      {"remover_resigned", {"lost the remover key", "gave up the remover key"}},
      // The harness also runs earlier releases, which write the first of each pair.
      {"founding_proposed", {"proposing to found", "proposing to bootstrap"}},
      {"founding_promised", {"promised founding", "promised bootstrap"}},
  };
  return kMessages;
}

}  // namespace fluxpg::scenario
