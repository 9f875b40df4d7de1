#include "discovery/poll.hpp"

#include <utility>

#include "base/http/url.hpp"

namespace fluxpg::discovery {
namespace {

// Each poll also asks for the specification, because Flux may remove an instance soon after their
// number was lowered. Quick polls do so only now and then, which also shifts this node's turn when
// two backends answer in turn.
constexpr Duration kBetweenSpecifications = seconds(5);

Bad fault_of(const http::Error& error, const std::string& base_url) {
  Fault fault = Fault::kUnreachable;  // also if TLS fails
  if (error.kind == http::ErrorKind::kTimeout)
    fault = Fault::kTimeout;
  if (error.kind == http::ErrorKind::kTooLarge)
    fault = Fault::kTooLarge;
  if (error.kind == http::ErrorKind::kBroken)
    fault = Fault::kCutOff;
  return Bad{base_url, fault, base_url + ": " + error.message};
}

std::string backend_of(const http::Response& response, const std::string& base_url) {
  const auto header = response.headers.find("fluxnode");
  return header == response.headers.end() || header->second.empty() ? base_url : header->second;
}

std::string routes_of_apps(std::string base_url) {
  while (!base_url.empty() && base_url.back() == '/')
    base_url.pop_back();
  return base_url + "/apps/";
}

http::Request question(const PollConfig& config, const std::string& base_url,
                       const std::string& route) {
  http::Request request;
  request.url = question_url(base_url, route, config.app);
  request.deadline = config.deadline;
  request.max_body = config.limits.max_bytes;
  return request;
}

}  // namespace

Answer answer_of(const http::Result& result, const std::string& app, const std::string& base_url,
                 const ParseLimits& limits) {
  if (!result)
    return fault_of(result.error(), base_url);
  return parse_locations(app, backend_of(*result, base_url), result->status, result->body, limits);
}

Expected<std::uint32_t, Bad> instances_of(const http::Result& result, const std::string& app,
                                          const std::string& base_url) {
  if (!result)
    return unexpected(fault_of(result.error(), base_url));
  return parse_instances(app, backend_of(*result, base_url), result->status, result->body);
}

std::string question_url(const std::string& base_url, const std::string& route,
                         const std::string& app) {
  return routes_of_apps(base_url) + route + "/" + http::percent_encoded(app);
}

std::string history_url(const std::string& base_url, const std::string& app) {
  return routes_of_apps(base_url) + "permanentmessages?appname=" + http::percent_encoded(app);
}

Poll::Poll(PollConfig config, std::uint64_t seed, Fetch fetch, OnAnswer on_answer,
           OnInstances on_instances)
    : config_(std::move(config)),
      schedule_(config_.schedule, config_.base_urls.size(), seed),
      fetch_(std::move(fetch)),
      on_answer_(std::move(on_answer)),
      on_instances_(std::move(on_instances)),
      self_(std::make_shared<Poll*>(this)) {}

void Poll::tick(TimePoint now) {
  if (now < schedule_.next())
    return;
  const std::string base_url = config_.base_urls[schedule_.start(now)];
  const auto done = [base_url, weak = std::weak_ptr(self_)](const http::Result& result) {
    const auto alive = weak.lock();
    if (!alive)
      return;
    Poll& poll = **alive;
    const Answer answer = answer_of(result, poll.config_.app, base_url, poll.config_.limits);
    poll.schedule_.answered(answer);
    poll.on_answer_(answer);
  };
  fetch_(question(config_, base_url, "location"), done);
  if (now < next_specification_)
    return;
  next_specification_ = now + std::min(kBetweenSpecifications, config_.schedule.period / 2);
  ask_instances(base_url);
}

void Poll::ask_instances(const std::string& base_url) {
  const auto done = [base_url, weak = std::weak_ptr(self_)](const http::Result& result) {
    const auto alive = weak.lock();
    if (!alive)
      return;
    Poll& poll = **alive;
    const auto instances = instances_of(result, poll.config_.app, base_url);
    poll.specification_backend_ = result ? backend_of(*result, base_url) : base_url;
    poll.on_instances_(instances);
  };
  fetch_(question(config_, base_url, "appspecifications"), done);
}

}  // namespace fluxpg::discovery
