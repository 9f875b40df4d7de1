// Makes changed variables take effect in a running cluster, or says in `status` why they do not.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "supervisor/daemon/config/kept_secrets.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/service.hpp"
#include "supervisor/daemon/postgres/own_server.hpp"
#include "supervisor/daemon/postgres/passwords.hpp"
#include "supervisor/daemon/postgres/scram.hpp"
#include "supervisor/daemon/postgres/secret_change.hpp"
#include "supervisor/daemon/postgres/settings_watch.hpp"

namespace fluxpg::runtime {
namespace variables {
namespace {

constexpr const char* kTopic = "variables";
constexpr Duration kFresh = seconds(7);
constexpr const char* kBackupKeyProblem = "/run/fluxpg/backup-key-problem";  // from docker/image/set-up-backups

Claims claims_in(const std::string& text) {
  try {
    return nlohmann::json::parse(text).get<Claims>();
  } catch (const nlohmann::json::exception&) {
    return {};
  }
}

class VariablesService : public Service {
 public:
  VariablesService(const Surroundings& around, const ClusterKeys& keys, std::function<void(const std::string&)> replicate_with)
      : around_(around),
        settings_(around.context.settings),
        replicate_with_(std::move(replicate_with)),
        passwords_(around.context),
        watch_(around),
        kept_(read_kept_secrets(settings_)),
        in_use_(settings_.kept_replication_password.empty() ? settings_.replication_password : settings_.kept_replication_password),
        backup_key_problem_(read_file(kBackupKeyProblem).value_or("")),
        unsaved_(around.context.log, "This node can keep its secrets again.") {
    for (const auto& seed : keys.ca_seeds) keys_.push_back(scram::hmac({seed.begin(), seed.end()}, kTopic));
    std::string parameters;
    for (const auto& [name, value] : watch_.wanted()) parameters.append(name).append("=").append(value).append("\n");
    claim(kSettings, parameters);
    claim("SYNCHRONOUS", settings_.synchronous);
    for (const Account& account : accounts_of(settings_)) claim(account.variable, account.roles.front() + "\n" + account.password);
    for (const auto& [name, prints] : own_) shared_.push_back(name);
    claim(kWantedSecret, settings_.secret_is_password ? settings_.replication_password : settings_.secrets.front());
    own_[kTakesTurns] = {};
    own_[kSecretStage] = {changes_secret() ? secret_stage(settings_.secrets, settings_.replication_password) : "3"};
  }

  void look(const supervisor::NodeStatus& status) override {
    own_.erase(kAcceptedPassword);
    if (!passwords_.accepted().empty()) claim(kAcceptedPassword, passwords_.accepted());
    around_.board.post(kTopic, nlohmann::json(own_).dump());
    count(status);
    if (restarting_) return;
    passwords_.look(census_, around_.server.changes());
    watch_.look(census_, status);
    choose_replication_password();
    keep_what_works();
    if (changes_secret()) ask_for_secret_step();
    if (const Peer* older = older_node_that_steps(census_))
      around_.context.feed(supervisor::OlderWorkHeard{"the change of secret on " + older->row.name});
  }

  void restart_programs() override {
    if (!changes_secret() || !keep({in_use_, next_secrets(settings_.secrets, settings_.replication_password)})) return;
    restarting_ = true;
    around_.context.log.write(Level::kInfo, "This node restarts its programs, as a step to the new cluster secret.");
    // etcd reads its certificate authorities only when it starts. supervisord stops all programs as at the container's end.
    const Child reload{{"supervisorctl", "--serverurl", "unix://" + settings_.supervisor_socket, "reload"}, "/dev/null", minutes(1)};
    run_child(around_.context, reload, [this](const Done& done) {
      if (done) return;
      around_.context.log.write(Level::kError, done.error());
      restarting_ = false;
      turn_ = {};
    });
  }

  void describe(supervisor::NodeStatus& status) const override {
    for (const std::string& warning : settings_.warnings) status.warn("variable-unused", status.self_name, warning);
    // Only a warning: operators wait for HEALTHY before they change the next node.
    for (const std::string& name : shared_) {
      if (const std::string nodes = census_.differing(name); !nodes.empty())
        status.warn("variable-differs", "",
                    std::string(name).append(" differs on ").append(nodes).append(": all live nodes need the same value."));
    }
    passwords_.describe(status);
    watch_.describe(status);
    status.add({"backups-fail", status.self_name, backup_key_problem_});
    status.add({"secrets-not-saved", status.self_name, unsaved_.sentence()});
    const auto is_behind = [](const Peer& peer) {
      return peer.lives() && peer.claims.contains(kSecretStage) && peer.claims.at(kSecretStage) != Prints{"3"};
    };
    if (!changes_secret() && std::ranges::none_of(census_.others, is_behind)) return;
    const bool begun = census_.differing(kWantedSecret).empty() && census_.untold().empty();
    status.add({"secret-changes", "",
                "the cluster secret changes with POSTGRES_REPLICATION_PASSWORD, for which each node restarts twice, one at a time" +
                    (step_.waits_for.empty() ? "." : ". This waits for " + step_.waits_for + "."),
                begun ? supervisor::Severity::kError : supervisor::Severity::kWarning});
  }

 private:
  void claim(const std::string& name, const std::string& value) { own_[name] = prints_of(keys_, name, value); }
  bool changes_secret() const { return settings_.secret_is_password && settings_.secrets.size() > 1; }

  void count(const supervisor::NodeStatus& status) {
    std::map<NodeId, Claims> heard;
    for (const Posting& posting : around_.board.read(kTopic, kFresh)) heard[posting.node] = claims_in(posting.text);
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
  void choose_replication_password() {
    std::string chosen = passwords_.accepted();
    for (const Peer& peer : census_.others) {
      if (!peer.lives() || !peer.is_primary()) continue;
      for (const std::string& known : {settings_.kept_replication_password, settings_.replication_password}) {
        if (same_claim(peer.claims, {{kAcceptedPassword, prints_of(keys_, kAcceptedPassword, known)}}, kAcceptedPassword)) chosen = known;
      }
    }
    if (chosen.empty() || chosen == in_use_) return;
    in_use_ = chosen;
    replicate_with_(in_use_);
  }

  // A mistyped password must leave no trace, so that its correction works at once.
  void keep_what_works() {
    if (census_.self.is_outside() || !census_.self.serves()) return;
    KeptSecrets now{in_use_, settings_.secret_is_password ? settings_.secrets : std::vector<std::string>{}};
    if (changes_secret() && !census_.agreed(kWantedSecret)) now.secrets = kept_.secrets;
    keep(now);
  }

  bool keep(const KeptSecrets& kept) {
    if (kept == kept_) return true;
    const Done written = write_atomically(kept_secrets_path(settings_), kept_secrets_text(kept), 0600);
    unsaved_.set(written ? "" : written.error());
    if (written) kept_ = kept;
    return written.has_value();
  }

  void ask_for_secret_step() {
    const SecretStep step = secret_step(census_);
    const bool due = turn_.holds_for(step.after && step.after == step_.after, around_.context.now().boot, step.after.value_or(kCalm));
    step_ = step;
    if (due) around_.context.feed(supervisor::WorkWanted{supervisor::Work::kSecret, !step.waits_for.empty()});
  }

  const Surroundings& around_;
  const Settings& settings_;
  std::function<void(const std::string&)> replicate_with_;
  Passwords passwords_;
  SettingsWatch watch_;
  KeptSecrets kept_;    // as on disk
  std::string in_use_;  // Patroni's replication password
  std::string backup_key_problem_;
  Trouble unsaved_;
  std::vector<std::string> keys_;
  std::vector<std::string> shared_;  // variables that all nodes should have alike
  Claims own_;
  Census census_;
  SecretStep step_;
  Spell turn_;
  bool restarting_ = false;
};

}  // namespace
}  // namespace variables

std::unique_ptr<Service> make_variables(const Surroundings& surroundings, const ClusterKeys& keys,
                                        std::function<void(const std::string&)> replicate_with) {
  return std::make_unique<variables::VariablesService>(surroundings, keys, std::move(replicate_with));
}

}  // namespace fluxpg::runtime
