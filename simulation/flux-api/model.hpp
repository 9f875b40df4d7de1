// A mock Flux API with several backends, each with its own rows and its own fault.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "simulation/flux-api/state.hpp"

namespace fluxpg::flux_api {

// An answer for the server. For kHang, kSlow, kHuge and kRedirect, the server produces the fault,
// and `body` is the correct answer.
struct Reply {
  Mode mode = Mode::kOk;
  int status = 200;
  std::string content_type = "application/json; charset=utf-8";
  std::string body;
  std::string backend;  // header FLUXNODE
};

constexpr std::size_t kMaxBackends = 100;

class Model {
 public:
  explicit Model(std::size_t backends);  // 1 … kMaxBackends

  // Requests go to the backends in turn. For an unknown app, `location` returns success without
  // rows, and `specification` an error.
  Reply location(std::string_view app, WallPoint now);
  Reply specification(std::string_view app);
  // The registration, and one update to the present specification.
  Reply history(std::string_view app, WallPoint now);

  // Handle the bodies of PUT /_mock/…. An error is one sentence, and nothing has changed then.
  // Without a backend, they apply to all.
  std::optional<std::string> put_state(std::optional<std::size_t> backend, std::string_view json);
  std::optional<std::string> put_fault(std::string_view json);
  // {"apps":{… of backend 0 …},"backends":[{"name","apps","fault","requests"},…]}
  std::string state() const;

  std::size_t backends() const { return backends_.size(); }

 private:
  struct Backend {
    std::string name;
    Apps apps;
    Fault fault;
    std::uint64_t requests = 0;
  };

  // The default of `runningSince` for the rows of one app, which all backends share.
  struct Ages {
    std::map<std::string, WallPoint> since;  // by host
    WallPoint newest;
    bool answered = false;  // an answer has had rows
  };

  std::vector<std::string> listed_hosts(const std::string& app) const;
  Ages& date_new_rows(const std::string& app, WallPoint now);
  void forget_lost_rows();
  Backend& next_backend();
  static Mode mode_of_next_request(Fault& fault);
  static Reply reply(Backend& backend, std::string good_body);

  std::vector<Backend> backends_;
  std::map<std::string, Ages> ages_;  // with the keys of Apps
  std::size_t next_ = 0;
};

}  // namespace fluxpg::flux_api
