// Keeps fluxpg's defaults in Patroni's dynamic configuration. Patroni reads its own file only when
// it creates the database.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "supervisor/core/interface/effects.hpp"
#include "supervisor/core/observation/observation.hpp"

namespace fluxpg::supervisor {

// Equal settings have the same fingerprint on every node.
std::uint64_t fingerprint(const std::map<std::string, std::string>& settings);

class PatroniDefaults {
 public:
  // `acts`: this node is the remover.
  void tick(const Now& now, const Observation& observed, bool acts, Effects& out);
  void handle(const Observation& observed, DefaultsStep step, const etcd::Result& result,
              Effects& out);

 private:
  using Step = DefaultsStep;
  void compare(const Observation& observed, const etcd::RangeResult& written, Effects& out);

  // Revision of Patroni's configuration, number of instances, and whether all nodes have the same
  // POSTGRES_SETTINGS.
  using Basis = std::tuple<std::int64_t, std::uint32_t, bool>;
  std::optional<Basis> settled_;  // with this, nothing has to change
  TimePoint next_{};
};

}  // namespace fluxpg::supervisor
