// Runs the services of a node, and carries their bulletins.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/postgres/planned_changes.hpp"

namespace fluxpg::daemon {

class Services {
 public:
  struct Host {
    NodeId id;
    std::function<supervisor::NodeStatus()> agent_status;
    std::function<void(const Endpoint&, const gossip::Bulletin&)> send;
    const ClusterKeys& keys;
    std::function<void(const std::string& password)> replicate_with;
    std::function<supervisor::NodeStatus(supervisor::NodeStatus)> completed;
    std::function<const supervisor::health::ClusterView&()> reports;
    // Once a second, with the whole status.
    std::function<void(const supervisor::NodeStatus&)> reviewed;
  };
  Services(const Context& context, ProcessControl& control, const Self& self, Host host);
  Services(const Services&) = delete;
  Services& operator=(const Services&) = delete;

  void start();
  void take(const gossip::Bulletin& bulletin) { board_.take(bulletin); }
  supervisor::NodeStatus status() const;
  std::optional<StatusReply> answer(const StatusRequest& request);
  void handle(const supervisor::AnnounceWork& work) { announce(board_, work); }
  void perform(const supervisor::Action& action) const {
    for (const auto& service : services_)
      service->perform(action);
  }
  void tell(void (Service::*news)()) const {
    for (const auto& service : services_)
      (*service.*news)();
  }
  void prepare_stop(const std::function<void()>& done);

 private:
  void look();

  Host host_;
  BulletinBoard board_;
  OwnServer server_;
  Surroundings surroundings_;
  std::vector<std::unique_ptr<Service>> services_;
};

}  // namespace fluxpg::daemon
