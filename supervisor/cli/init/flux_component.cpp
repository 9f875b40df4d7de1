// Fills in docker/flux-app.json. The limits are those of FluxOS for version 8 of the specification.
#include <algorithm>
#include <cmath>
#include <format>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "supervisor/cli/init/deployment.hpp"
#include "supervisor/cli/init/successor.hpp"
#include "supervisor/daemon/config/advice.hpp"

namespace fluxpg::embedded {
extern const std::string_view kFluxComponent;
}

namespace fluxpg::init {

namespace {

constexpr std::size_t kMostVariables = 20;
constexpr std::size_t kLongestVariable = 400;  // with its name
constexpr std::size_t kLongestImage = 200;
constexpr int kDeepestImage = 4;

bool is_banned(int port) {
  constexpr int kSingle[] = {22,   23,   25,   53,   123,  161,  512,  513,
                             3388, 3389, 4444, 5800, 5900, 5901, 8384, 27017};
  constexpr int kHundreds[] = {16100, 16200, 26100, 26200, 30000};
  return std::ranges::count(kSingle, port) != 0 ||
         std::ranges::count(kHundreds, port - port % 100) != 0;
}

std::vector<int> in_order(const gossip::Ports& p) {
  return {p.postgres, p.patroni, p.etcd_client, p.etcd_peer, p.gossip};
}

bool is_allowed(std::optional<double> amount, double step, double most) {
  return !amount ||
         (*amount >= step && *amount <= most && std::abs(std::remainder(*amount, step)) < 1e-12);
}

// Flux takes the longest beginning of the name that fits its pattern, so it would pull another
// image than the one that is meant.
std::string misread_image(const std::string& image) {
  if (image.find('@') != std::string::npos)
    return "Flux cannot pull --image by a digest: name it with a tag.";
  const std::size_t slash = image.find('/');
  const bool has_registry = slash != std::string::npos && image.find_first_of(".:") < slash;
  if (has_registry && image.find('.') > slash && image.find('-') < slash)
    return "Flux needs a dot in the registry's name in --image.";
  const std::string name = image.substr(has_registry ? slash + 1 : 0);
  const std::string path = name.substr(0, name.find(':'));
  if (path != lower_case(path))
    return "Flux misreads capital letters in the path of --image: use lower case.";
  if (std::ranges::count(path, '/') >= kDeepestImage)
    return std::format("Flux allows {} parts in the path of --image.", kDeepestImage);
  return "";
}

// Empty if Flux accepts the component.
std::string broken_limit(const Request& request, const Deployment& deployment) {
  if (request.app.starts_with("flux") || request.app.starts_with("zel"))
    return "Flux allows no app name that begins with flux or zel.";
  if (request.image.size() > kLongestImage)
    return std::format("Flux allows {} characters for --image.", kLongestImage);
  if (!request.image.empty() &&
      request.image.find(':', request.image.rfind('/') + 1) >= request.image.size() - 1)
    return "Flux needs a tag in --image, as in registry.example.com/fluxpg:1.";
  if (std::string misread = misread_image(request.image); !misread.empty())
    return misread;
  if (!is_allowed(request.cpu, 0.1, 15))
    return "Flux allows --cpu from 0.1 to 15 cores, in steps of 0.1.";
  if (!is_allowed(request.ram, 100, 59000))
    return "Flux allows --ram from 100 to 59000 MB, in steps of 100.";
  if (!is_allowed(request.hdd, 1, 820))
    return "Flux allows --hdd from 1 to 820 GB, in steps of 1.";
  if (deployment.variables.size() > kMostVariables) {
    return std::format("Flux allows {} variables, and these are {}: --set NAME= removes one.",
                       kMostVariables, deployment.variables.size());
  }
  for (const auto& [name, value] : deployment.variables) {
    if (name.size() + 1 + value.size() > kLongestVariable)
      return std::format("Flux allows {} characters for a variable with its name, and {} has more.",
                         kLongestVariable, name);
  }
  for (const int port : in_order(deployment.settings.host_ports)) {
    if (is_banned(port))
      return std::format("Flux does not open port {} for an app: choose another one.", port);
  }
  return "";
}

Expected<Deployment, std::string> fill_in_component(nlohmann::json& component,
                                                    const Request& request) {
  daemon::Variables defaults;
  for (const std::string& each :
       component.at("environmentParameters").get<std::vector<std::string>>())
    defaults.insert(cut_at(each, '='));
  auto deployment = make_deployment(std::move(defaults), request);
  if (!deployment)
    return unexpected(deployment.error());
  if (const std::string limit = broken_limit(request, *deployment); !limit.empty())
    return unexpected(limit);

  component["environmentParameters"].clear();
  for (const auto& [name, value] : deployment->variables)
    component["environmentParameters"].push_back(name + "=" + value);
  component["containerPorts"] = in_order(deployment->settings.ports);
  component["ports"] = in_order(deployment->settings.host_ports);
  if (!request.image.empty())
    component["repotag"] = request.image;
  if (request.cpu)
    component["cpu"] = *request.cpu;
  if (request.ram)
    component["ram"] = std::lround(*request.ram);
  if (request.hdd)
    component["hdd"] = std::lround(*request.hdd);
  return deployment;
}

Expected<Output, std::string> successor_component(nlohmann::json& component, Request request) {
  const auto source = find_old_source(request);
  if (!source)
    return unexpected(source.error());
  const auto assignments = assignments_of_successor(*source, request.assignments);
  if (!assignments)
    return unexpected(assignments.error());
  request.assignments = *assignments;
  // The application finds the database by the component's name, and its data needs the room that it
  // had.
  component["name"] = source->server.name;
  const auto keep_at_least = [&](std::optional<double>& amount, const char* field) {
    const auto old = source->server.resources.find(field);
    if (!amount && old != source->server.resources.end())
      amount = std::max(old->second, component.at(field).get<double>());
  };
  keep_at_least(request.cpu, "cpu");
  keep_at_least(request.ram, "ram");
  keep_at_least(request.hdd, "hdd");
  const auto deployment = fill_in_component(component, request);
  if (!deployment)
    return unexpected(deployment.error());
  return Output{component.dump(2), advice_for_successor(*source, deployment->settings)};
}

}  // namespace

gossip::Ports usual_ports_on_flux() {
  return daemon::specified_ports(R"({"data": {"compose": [)" +
                                 std::string(embedded::kFluxComponent) + "]}}");
}

Expected<Output, std::string> flux_component(const Request& request) {
  auto component = nlohmann::json::parse(std::string(embedded::kFluxComponent));
  if (request.old_specification)
    return successor_component(component, request);
  const auto deployment = fill_in_component(component, request);
  if (!deployment)
    return unexpected(deployment.error());
  return Output{component.dump(2),
                how_to_connect(deployment->settings, component.at("name").get<std::string>())};
}

}  // namespace fluxpg::init
