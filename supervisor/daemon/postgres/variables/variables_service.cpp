// Makes changed variables take effect in a running cluster, or says in `status` why they do not.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/postgres/variables/passwords.hpp"
#include "supervisor/daemon/postgres/variables/scram.hpp"
#include "supervisor/daemon/postgres/variables/secret_keeper.hpp"
#include "supervisor/daemon/postgres/variables/settings_watch.hpp"

namespace fluxpg::daemon {
namespace variables {
namespace {

constexpr const char* kTopic = "variables";
constexpr Duration kFresh = seconds(7);

class VariablesService : public Service {
 public:
  VariablesService(const Surroundings& around, const ClusterKeys& keys,
                   std::function<void(const std::string&)> replicate_with)
      : around_(around),
        settings_(around.context.settings),
        passwords_(around.context),
        watch_(around),
        secrets_(around.context, std::move(replicate_with)) {
    for (const auto& seed : keys.ca_seeds)
      keys_.push_back(scram::hmac({seed.begin(), seed.end()}, kTopic));
    std::string parameters;
    for (const auto& [name, value] : watch_.wanted())
      parameters.append(name).append("=").append(value).append("\n");
    claim(kSettings, parameters);
    claim("SYNCHRONOUS", settings_.synchronous);
    for (const Account& account : accounts_of(settings_))
      claim(account.variable, account.roles.front() + "\n" + account.password);
    for (const auto& [name, prints] : own_)
      shared_.push_back(name);
    claim(kWantedSecret, settings_.secret_is_password ? settings_.replication_password
                                                      : settings_.secrets.front());
    own_[kTakesTurns] = {};
    own_[kSecretStage] = {
        secrets_.changes() ? secret_stage(settings_.secrets, settings_.replication_password) : "3"};
  }

  void look(const supervisor::NodeStatus& status) override {
    own_.erase(kAcceptedPassword);
    if (!passwords_.accepted().empty())
      claim(kAcceptedPassword, passwords_.accepted());
    around_.board.post(kTopic, nlohmann::json(own_).dump());
    count(status);
    if (secrets_.restarts())
      return;
    passwords_.look(census_, around_.server.changes());
    watch_.look(census_, status);
    secrets_.look(census_, accepted_password());
  }

  void restart_programs() override { secrets_.take_step(); }

  void describe(supervisor::NodeStatus& status) const override {
    for (const std::string& warning : settings_.warnings)
      status.warn("variable-unused", status.self_name, warning);
    // Only a warning: operators wait for HEALTHY before they change the next node.
    for (const std::string& name : shared_) {
      if (const std::string nodes = census_.differing(name); !nodes.empty())
        status.warn("variable-differs", "",
                    std::string(name)
                        .append(" differs on ")
                        .append(nodes)
                        .append(": all live nodes need the same value."));
    }
    passwords_.describe(status);
    watch_.describe(status);
    secrets_.describe(census_, status);
  }

 private:
  void claim(const std::string& name, const std::string& value) {
    own_[name] = prints_of(keys_, name, value);
  }

  void count(const supervisor::NodeStatus& status) {
    std::map<NodeId, Claims> heard;
    for (const Posting& posting : around_.board.read(kTopic, kFresh))
      heard[posting.node] =
          value_from_json<nlohmann::json, Claims>(posting.text).value_or(Claims{});
    census_ = {{{}, own_}, {}};
    for (const supervisor::MemberRow& row : status.members) {
      if (row.node == status.self) {
        census_.self.row = row;
      } else {
        census_.others.push_back({row, heard[row.node]});
      }
    }
  }

  // The primary decides, because this node's own copy may be behind.
  std::string accepted_password() const {
    std::string chosen = passwords_.accepted();
    for (const Peer& peer : census_.others) {
      if (!peer.lives() || !peer.is_primary())
        continue;
      for (const std::string& known :
           {settings_.kept_replication_password, settings_.replication_password}) {
        if (same_claim(peer.claims,
                       {{kAcceptedPassword, prints_of(keys_, kAcceptedPassword, known)}},
                       kAcceptedPassword))
          chosen = known;
      }
    }
    return chosen;
  }

  const Surroundings& around_;
  const Settings& settings_;
  Passwords passwords_;
  SettingsWatch watch_;
  SecretKeeper secrets_;
  std::vector<std::string> keys_;
  std::vector<std::string> shared_;  // variables that all nodes should have alike
  Claims own_;
  Census census_;
};

}  // namespace
}  // namespace variables

std::unique_ptr<Service> make_variables(const Surroundings& surroundings, const ClusterKeys& keys,
                                        std::function<void(const std::string&)> replicate_with) {
  return std::make_unique<variables::VariablesService>(surroundings, keys,
                                                       std::move(replicate_with));
}

}  // namespace fluxpg::daemon
