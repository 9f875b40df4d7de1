#include "supervisor/daemon/config/advice.hpp"

#include <algorithm>
#include <cstdlib>

#include "base/text.hpp"
#include "discovery/specification.hpp"

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kMostNamedRows = 5;

std::string cure_of_app_name(const Settings& settings) {
  const char* of_flux = std::getenv("FLUX_APP_NAME");
  if (of_flux != nullptr && *of_flux != '\0' && lower_case(of_flux) != lower_case(settings.app))
    return "Flux calls this app " + std::string(of_flux) +
           ", so remove APP_NAME, or set it to that name";
  return "Set APP_NAME to the name of the app on Flux. If it is right, wait: Flux lists a new app "
         "after some minutes";
}

// The fault's own text may begin with the whole URL, which can have a password.
std::string fault_without_url(const Settings& settings, const discovery::Bad& bad) {
  for (const std::string& url : settings.flux_urls) {
    if (bad.detail.starts_with(url + ": "))
      return bad.detail.substr(url.size() + 2);
  }
  return bad.detail;
}

Advice advice_on_fault(const Settings& settings, const discovery::Bad& bad) {
  if (bad.fault == discovery::Fault::kEmpty)
    return {"The Flux API lists no instance of the app " + settings.app,
            cure_of_app_name(settings)};
  const std::string cause =
      "The Flux API gives no usable answer (" + fault_without_url(settings, bad) + ")";
  if (settings.flux_urls == Settings{}.flux_urls)
    return {cause, "Let this host reach " + settings.flux_urls.front() +
                       ", or set FLUX_API_URL. Outside of Flux, set NODES"};
  return {cause, "Correct FLUX_API_URL, or remove it to use " + Settings{}.flux_urls.front()};
}

}  // namespace

gossip::Ports specified_ports(const std::string& answer, const gossip::Ports& inside) {
  std::set<std::uint16_t> wanted;
  for (const PublishedPort& port : kPublishedPorts)
    wanted.insert(inside.*port.field);
  auto found = discovery::host_ports(answer, wanted);
  gossip::Ports outside;
  for (const PublishedPort& port : kPublishedPorts)
    outside.*port.field = found[inside.*port.field];
  return outside;
}

std::optional<Advice> advice_on_list(const Settings& settings, const discovery::Answer& answer,
                                     const std::string& address) {
  if (const auto* bad = std::get_if<discovery::Bad>(&answer))
    return advice_on_fault(settings, *bad);
  const std::vector<discovery::Row>& rows = std::get<discovery::Good>(answer).rows;
  if (std::ranges::count(rows, address, &discovery::Row::address) != 0)
    return std::nullopt;
  std::vector<std::string> listed;
  for (std::size_t i = 0; i < std::min(rows.size(), kMostNamedRows); ++i)
    listed.push_back(rows[i].address);
  const std::string cause = "The Flux API does not list this node's address " + address +
                            " for the app " + settings.app + ", but " + joined(listed, ", ");
  if (settings.advertise_address.empty())
    return Advice{cause, cure_of_app_name(settings)};
  return Advice{
      cause,
      "Correct ADVERTISE_ADDRESS. On Flux, remove it, because each host tells its own address"};
}

std::vector<Advice> advice_on_specification(const Settings& settings, const std::string& answer) {
  // Without any of our ports, the specification is encrypted, or describes another app.
  const gossip::Ports published = specified_ports(answer, settings.ports);
  if (std::ranges::all_of(kPublishedPorts,
                          [&](const PublishedPort& port) { return published.*port.field == 0; }))
    return {};

  std::vector<Advice> found;
  for (const PublishedPort& port : kPublishedPorts) {
    const std::string inside = std::to_string(settings.ports.*port.field);
    const std::string outside = std::to_string(settings.host_ports.*port.field);
    const std::string variable = std::string("HOST_") + port.variable;
    const std::uint16_t specified = published.*port.field;
    if (specified == 0) {
      found.push_back(
          {"The app's specification does not publish the " + std::string(port.name) + " port " +
               inside,
           "Add " + inside + " to its containerPorts, and " + outside + " to its ports"});
    } else if (specified != settings.host_ports.*port.field) {
      found.push_back({variable + " is " + outside +
                           ", but the app's specification publishes the container's port " +
                           inside + " at " + std::to_string(specified),
                       "Set " + variable + "=" + std::to_string(specified)});
    }
  }
  return found;
}

Advice advice_on_closed_port(const Settings& settings, const std::string& address,
                             const PublishedPort& port, bool is_refused) {
  const std::string outside = std::to_string(settings.host_ports.*port.field);
  const std::string inside = std::to_string(settings.ports.*port.field);
  const std::string place = "the " + std::string(port.name) + " port " + outside;
  const std::string wanted =
      settings.flux_node_host_ip.empty()
          ? "the host's port that leads to the container's port " + inside
          : "the entry of `ports` in the app's specification that belongs to " + inside +
                " in `containerPorts`";
  const std::string number =
      std::string("set HOST_") + port.variable + ", which is " + outside + " now, to " + wanted;
  if (is_refused)
    return {address + " refuses connections to " + place, "If the node runs there, " + number};
  return {address + " does not answer at " + place,
          "If that host is up, open the port in its firewall. If no node answers at that port, " +
              number};
}

Advice advice_on_other_secret(const Settings& settings, const std::string& address) {
  const std::string own =
      settings.secret_is_password
          ? ". This node has none, so POSTGRES_REPLICATION_PASSWORD stands in for it"
          : "";
  return {address + " has another secret than this node",
          "Give all nodes the same CLUSTER_SECRET" + own +
              ". APP_NAME must be equal too. On Flux, a host gets changed variables up to " +
              "half an hour after the others"};
}

}  // namespace fluxpg::daemon
