#include "simulation/harness/containers/flux_api.hpp"

#include <algorithm>
#include <thread>

#include "base/http/client.hpp"
#include "simulation/harness/containers/containers.hpp"
#include "simulation/harness/containers/failure.hpp"

namespace fluxpg::harness {

FluxApi::FluxApi(const Sandbox& sandbox, const std::string& image, std::size_t instances,
                 std::size_t backends)
    : url_("http://" + sandbox.subnet() + "2:" + std::to_string(Ports::kFluxApi)),
      instances_(instances),
      rows_(backends) {
  Words command = {"docker",    "run",
                   "-d",        "--no-healthcheck",
                   "--name",    sandbox.network() + "-flux-api",
                   "--network", sandbox.network(),
                   "--ip",      sandbox.subnet() + "2"};
  for (const std::string& word : Sandbox::label())
    command.push_back(word);
  const std::string listen = "0.0.0.0:" + std::to_string(Ports::kFluxApi);
  for (const std::string& word : {image, std::string("mock-flux-api"), std::string("--listen"),
                                  listen, std::string("--backends"), std::to_string(backends)})
    command.push_back(word);
  must_run(command);
  for (int tries = 0; !exchange("GET", "/_mock/health", "", seconds(1)); ++tries) {
    if (tries == 60)
      throw Failure{kExitUnavailable, "the mock Flux API does not answer at " + url_};
    std::this_thread::sleep_for(milliseconds(250));
  }
  publish();
}

std::optional<std::string> FluxApi::exchange(const std::string& method, const std::string& path,
                                             const std::string& body, Duration deadline) const {
  http::Client client;
  std::optional<std::string> answer;
  http::Request request;
  request.method = method;
  request.url = url_ + path;
  request.headers = {"Content-Type: application/json"};
  request.body = body;
  request.deadline = deadline;
  client.start(std::move(request), [&answer](const http::Result& result) {
    if (result && result->status < 300)
      answer = result->body;
  });
  client.run_until_idle();
  return answer;
}

void FluxApi::publish() {
  for (std::size_t backend = 0; backend < rows_.size(); ++backend) {
    std::string rows;
    std::size_t number = backend;
    for (const std::string& address : rows_[backend]) {
      if (halves_ && number++ % 2 == 0)
        continue;
      rows += (rows.empty() ? "" : ",") + std::string(R"({"ip":")") + address + ":" +
              std::to_string(Ports::kFluxApi) + "\"}";
    }
    const std::string state = R"({"apps":{")" + std::string(kApp) + R"(":{"instances":)" +
                              std::to_string(instances_) + R"(,"rows":[)" + rows + "]}}}";
    if (!exchange("PUT", "/_mock/backends/" + std::to_string(backend) + "/state", state,
                  seconds(10)))
      throw Failure{kExitUnavailable, "the mock Flux API refuses its state"};
  }
}

void FluxApi::list(const std::string& address, std::optional<std::size_t> backend) {
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    if (!backend || *backend == i)
      rows_[i].insert(address);
  }
  publish();
}

void FluxApi::unlist(const std::string& address, std::optional<std::size_t> backend) {
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    if (!backend || *backend == i)
      rows_[i].erase(address);
  }
  publish();
}

bool FluxApi::lists(const std::string& address) const {
  return std::ranges::any_of(rows_,
                             [&address](const auto& rows) { return rows.contains(address); });
}

void FluxApi::set_instances(std::size_t instances) {
  instances_ = instances;
  publish();
}

bool FluxApi::specifies(std::size_t instances) const {
  const auto said = exchange("GET", "/apps/appspecifications/" + std::string(kApp), "", seconds(1));
  return said &&
         said->find("\"instances\":" + std::to_string(instances) + ",") != std::string::npos;
}

void FluxApi::show_halves(bool halves) {
  halves_ = halves;
  publish();
}

void FluxApi::misbehave(const std::string& mode) {
  if (!exchange("PUT", "/_mock/fault", R"({"mode":")" + mode + R"(","backend":null,"share":1.0})",
                seconds(10)))
    throw Failure{kExitUnavailable, "the mock Flux API refuses the fault '" + mode + "'"};
}

std::optional<std::string> FluxApi::ask() const {
  return exchange("GET", "/apps/location/" + std::string(kApp), "", seconds(1));
}

std::size_t FluxApi::listings(const std::string& address) const {
  std::size_t count = 0;
  for (std::size_t i = 0; i < rows_.size(); ++i) {
    const auto said = ask();
    if (said && said->find("\"" + address + ":") != std::string::npos)
      ++count;
  }
  return count;
}

}  // namespace fluxpg::harness
