#include "discovery/own_address.hpp"

#include "base/text.hpp"
#include "discovery/types.hpp"

namespace fluxpg::discovery {
namespace {

std::string not_an_address(const std::string& setting, const std::string& value) {
  return setting + " is \"" + printable_ascii(value.substr(0, 80)) +
         "\"; it must be an IPv4 address of a host, such as 203.0.113.7.";
}

}  // namespace

Expected<OwnAddress, std::string> own_address(const AddressSources& sources) {
  if (!sources.advertise.empty()) {
    const auto row = row_from_ip(sources.advertise);
    if (!row || row->address != sources.advertise)
      return unexpected(not_an_address("ADVERTISE_ADDRESS", sources.advertise));
    return OwnAddress{row->address, "Set by ADVERTISE_ADDRESS."};
  }
  const auto env = row_from_ip(sources.flux_env);
  if (sources.hostinfo && *sources.hostinfo) {
    const std::string& address = **sources.hostinfo;
    if (sources.flux_env.empty())
      return OwnAddress{address, "Reported by the Flux host."};
    if (env && env->address == address)
      return OwnAddress{address, "Reported by the Flux host and by FLUX_NODE_HOST_IP."};
    return OwnAddress{address, "Reported by the Flux host; FLUX_NODE_HOST_IP is outdated (" +
                                   printable_ascii(sources.flux_env.substr(0, 80)) + ")."};
  }
  const std::string silence = sources.hostinfo ? "hostinfo failed: " + sources.hostinfo->error()
                                               : "hostinfo was not asked yet";
  if (env)
    return OwnAddress{env->address, "From FLUX_NODE_HOST_IP (" + silence + ")."};
  if (!sources.flux_env.empty())
    return unexpected(not_an_address("FLUX_NODE_HOST_IP", sources.flux_env));
  return unexpected(
      "The own address is unknown: set ADVERTISE_ADDRESS; FLUX_NODE_HOST_IP is not set and " +
      silence + ".");
}

}  // namespace fluxpg::discovery
