// Asks the Flux API at intervals, and passes on checked answers.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/http/client.hpp"
#include "discovery/parse.hpp"
#include "discovery/schedule.hpp"
#include "discovery/source.hpp"

namespace fluxpg::discovery {

struct PollConfig {
  std::vector<std::string> base_urls = {"https://api.runonflux.io"};  // FLUX_API_URL
  std::string app;
  Duration deadline = seconds(8);  // for one request; must be below the schedule's retry
  ParseLimits limits;
  ScheduleConfig schedule;
};

// Turns the end of a request into an answer. Errors of the transport become faults.
Answer answer_of(const http::Result& result, const std::string& app, const std::string& base_url,
                 const ParseLimits& limits);
Expected<std::uint32_t, Bad> instances_of(const http::Result& result, const std::string& app,
                                          const std::string& base_url);
// Returns {base}/apps/{route}/{app}, with the app's name percent-encoded.
std::string question_url(const std::string& base_url, const std::string& route,
                         const std::string& app);
// The address of all specifications that this name has ever had.
std::string history_url(const std::string& base_url, const std::string& app);

class Poll final : public Source {
 public:
  // http::Client::start, or a replacement in tests. Callbacks that come after the Poll was deleted
  // are ignored.
  using Fetch = std::function<void(http::Request, http::Callback)>;

  Poll(PollConfig config, std::uint64_t seed, Fetch fetch, OnAnswer on_answer,
       OnInstances on_instances);

  // Starts a poll if one is due. Call it whenever the HTTP client has run.
  void tick(TimePoint now) override;
  TimePoint next_deadline() const override { return schedule_.next(); }
  void set_urgent(bool urgent) override { schedule_.set_urgent(urgent); }
  // The backend that gave the latest answer about the instances.
  const std::string& specification_backend() const { return specification_backend_; }

 private:
  void ask_instances(const std::string& base_url);

  PollConfig config_;
  Schedule schedule_;
  Fetch fetch_;
  OnAnswer on_answer_;
  OnInstances on_instances_;
  TimePoint next_specification_{};
  std::string specification_backend_;
  std::shared_ptr<Poll*> self_;  // callbacks hold a weak pointer
};

}  // namespace fluxpg::discovery
