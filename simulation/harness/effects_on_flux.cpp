// Wrong or missing answers of the Flux API.
#include "base/ids.hpp"
#include "simulation/harness/containers/processes.hpp"
#include "simulation/harness/effects.hpp"

namespace fluxpg::harness {

namespace {

using scenario::ResolvedFault;
using Problem = std::optional<std::string>;
using Said = std::optional<std::string>;

// `wrong` returns true if an answer shows the fault.
Effect lie(Site& site, const char* mode, bool (*wrong)(const Said&)) {
  return {[&site, mode] { site.flux.misbehave(mode); },
          [&site, wrong]() -> Problem {
            const Said said = site.flux.ask();
            return wrong(said) ? Problem()
                               : "the API still answers: " + said.value_or("nothing").substr(0, 80);
          },
          [&site] { site.flux.misbehave("ok"); }};
}

Effect refuse(Site& site, const ResolvedFault&) {
  const auto refuse_all = [&site](bool refused) {
    for (std::size_t node = 0; node < site.machines.size(); ++node)
      site.filter.refuse_flux_api(node, refused);
  };
  return {[refuse_all] { refuse_all(true); },
          [&site]() -> Problem {
            for (const Machine& machine : site.machines) {
              if (connects(machine.init, machine.subnet + "2", Ports::kFluxApi))
                return machine.name + " still reaches the API";
            }
            return std::nullopt;
          },
          [refuse_all] { refuse_all(false); }};
}

Effect halve(Site& site, const ResolvedFault&) {
  return {[&site] { site.flux.show_halves(true); },
          [&site]() -> Problem {
            return site.flux.ask() != site.flux.ask() ? Problem()
                                                      : "two backends give the same answer";
          },
          [&site] { site.flux.show_halves(false); }};
}

// Adds or removes a row on one backend or on all.
Effect change_row(Site& site, const ResolvedFault& fault, bool there) {
  const auto put = [&site, on = fault.on, backend = fault.backend](bool listed) {
    for (const std::size_t node : on) {
      const std::string address = site.machines[node].address();
      listed ? site.flux.list(address, backend) : site.flux.unlist(address, backend);
    }
  };
  return {[put, there] { put(there); },
          [&site, there, on = fault.on, one = fault.backend.has_value()]() -> Problem {
            for (const std::size_t node : on) {
              const std::size_t listed = site.flux.listings(site.machines[node].address());
              const std::size_t all = site.flux.backends();
              const bool in_force = there ? listed == all || (one && listed > 0)
                                          : listed == 0 || (one && listed < all);
              if (!in_force)
                return std::to_string(listed) + " of " + std::to_string(all) + " backends list " +
                       site.machines[node].name;
            }
            return std::nullopt;
          },
          [put, there] { put(!there); }};
}

Effect set_instances(Site& site, const ResolvedFault& fault) {
  const auto instances = number_from_decimal(fault.with);
  if (!instances)
    return {[] {}, [] { return Problem("this is not a number"); }, nullptr};
  return {[&site, instances] { site.flux.set_instances(*instances); },
          [&site, instances] {
            return site.flux.specifies(*instances) ? Problem()
                                                   : "the specification has another number";
          },
          nullptr};
}

}  // namespace

const Effects& effects_on_flux() {
  static const Effects kAll = {
      {"api-down", refuse},
      {"api-hangs",
       [](Site& site, const ResolvedFault&) {
         return lie(site, "hang", [](const Said& said) { return !said; });
       }},
      {"api-502",
       [](Site& site, const ResolvedFault&) {
         return lie(site, "html502", [](const Said& said) { return !said; });
       }},
      {"api-empty",
       [](Site& site, const ResolvedFault&) {
         return lie(site, "empty", [](const Said& said) {
           return said && said->find("\"ip\"") == std::string::npos;
         });
       }},
      {"api-error",
       [](Site& site, const ResolvedFault&) {
         return lie(site, "error", [](const Said& said) {
           return said && said->find("\"error\"") != std::string::npos;
         });
       }},
      {"api-truncated",
       [](Site& site, const ResolvedFault&) {
         return lie(site, "truncated",
                    [](const Said& said) { return !said || said->empty() || said->back() != '}'; });
       }},
      {"api-half", halve},
      {"instances-set", set_instances},
      {"row-removed",
       [](Site& site, const ResolvedFault& fault) { return change_row(site, fault, false); }},
      {"row-appears",
       [](Site& site, const ResolvedFault& fault) { return change_row(site, fault, true); }},
  };
  return kAll;
}

}  // namespace fluxpg::harness
