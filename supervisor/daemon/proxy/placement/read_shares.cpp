// Shows on every node how many reads each node answers from its own standby.
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/proxy/placement/formats.hpp"

namespace fluxpg::daemon {
namespace placement {
namespace {

class ReadShares final : public Service {
 public:
  explicit ReadShares(const BulletinBoard& board) : board_(board) {}

  void look(const supervisor::NodeStatus&) override {
    of_nodes_.clear();
    for (const Posting& posting : board_.read(kReadSharesTopic, seconds(7)))
      of_nodes_[posting.node] = reads_from_bulletin(posting.text);
  }

  void describe(supervisor::NodeStatus& status) const override {
    for (supervisor::MemberRow& row : status.members) {
      if (const auto found = of_nodes_.find(row.node); found != of_nodes_.end())
        row.reads = found->second;
    }
  }

 private:
  const BulletinBoard& board_;
  std::map<NodeId, std::optional<supervisor::LocalReads>> of_nodes_;
};

}  // namespace
}  // namespace placement

std::unique_ptr<Service> make_read_shares(const Surroundings& around) {
  return std::make_unique<placement::ReadShares>(around.board);
}

}  // namespace fluxpg::daemon
