#include "simulation/harness/containers/flux_app.hpp"

#include <nlohmann/json.hpp>
#include <sstream>

#include "simulation/harness/containers/failure.hpp"

namespace fluxpg::embedded {
extern const std::string_view kFluxComponent;
}

namespace fluxpg::harness {

namespace {

constexpr int kSwapMegabytes = 2000;

FluxApp read_component(const nlohmann::json& component) {
  FluxApp app;
  app.name = component.at("name").get<std::string>();
  for (std::size_t i = 0; i < component.at("ports").size(); ++i)
    app.ports[component.at("containerPorts").at(i).get<int>()] =
        component.at("ports").at(i).get<int>();
  // "PATH|m:NAME:PATH".
  std::istringstream mounts(component.at("containerData").get<std::string>());
  for (std::string mount; std::getline(mounts, mount, '|');)
    app.volumes.push_back(mount.substr(mount.rfind(':') + 1));
  app.environment = component.at("environmentParameters").get<Words>();
  const int memory = component.at("ram").get<int>();
  app.processors = component.at("cpu").get<double>();
  app.limits = {"--cpu-quota=" + std::to_string(static_cast<int>(app.processors * 100'000)),
                "--memory=" + std::to_string(memory) + "m",
                "--memory-swap=" + std::to_string(memory + kSwapMegabytes) + "m",
                "--shm-size=64m",
                "--restart=no",
                "--log-driver=json-file",
                "--log-opt=max-size=20m"};
  app.disk_megabytes = component.at("hdd").get<std::uint64_t>() * 1024;
  return app;
}

}  // namespace

const FluxApp& flux_app() {
  try {
    static const FluxApp kComponent =
        read_component(nlohmann::json::parse(embedded::kFluxComponent));
    return kComponent;
  } catch (const nlohmann::json::exception& error) {
    throw Failure{kExitUsage, std::string("docker/flux-app.json is no component of a Flux app: ") +
                                  error.what()};
  }
}

}  // namespace fluxpg::harness
