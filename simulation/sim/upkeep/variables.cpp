// Variables that change while the simulated cluster runs, and the invariant about passwords.
#include "simulation/sim/replication.hpp"

namespace fluxpg::simulation {

namespace {
using Stored = supervisor::RolesSeen::Stored;
constexpr const char* kPassword = "POSTGRES_SUPERUSER_PASSWORD";
constexpr int kMistyped = -1;
}  // namespace

// Until a variable changes, no agent hears of any. So the runs without that are not slowed down.
void Replication::tell_of_variables(std::size_t host) {
  if (!plays_variables_)
    return;
  const Node& node = nodes_[host];
  supervisor::VariablesRead read;
  read.own = {{kPassword, {std::to_string(node.password)}},
              {supervisor::kWantedSecret, {"new"}},
              {supervisor::kSecretStage, {std::to_string(3 - node.secret_steps)}}};
  read.accounts = {{"POSTGRES_REPLICATION_PASSWORD", "replicator"}, {kPassword, "postgres"}};
  tell_agent(host, Duration::zero(), std::move(read));
}

void Replication::tell_all_of_variables() {
  plays_variables_ = true;
  for (std::size_t host = 0; host < nodes_.size(); ++host)
    tell_of_variables(host);
}

// ---- settings ----

void Replication::change_setting() {
  setting_is_bad_ = false;
  for (Node& node : nodes_) {
    node.needs_restart = node.role != Role::kDown;
    node.refuses_setting = false;
  }
  tell_all_of_variables();
}

void Replication::perform(std::size_t host, const supervisor::ReadSettings&) {
  const auto needs_restart = [](const Node& each) {
    return each.needs_restart && each.role != Role::kDown;
  };
  supervisor::SettingsSeen seen;
  if (std::ranges::any_of(nodes_, needs_restart))
    seen.pending = {"shared_buffers"};
  if (nodes_[host].role != Role::kDown)
    tell_agent(host, soon(), seen);
}

// ---- the cluster secret ----

void Replication::change_secret() {
  secret_changed_at_ = sim_.now();
  for (Node& node : nodes_)
    node.secret_steps = node.patroni ? 2 : 0;
  tell_all_of_variables();
}

void Replication::perform(std::size_t host, const supervisor::RestartPrograms&) {
  if (nodes_[host].secret_steps == 0)
    return;
  check_work(host, true);
  sim_.count("happened: a step to a new secret");
  --nodes_[host].secret_steps;
  sim_.at(soon(), [this, host] { sim_.input(host, supervisor::StopRequested{}); });
  sim_.at(milliseconds(500), [this, host] { sim_.stop_container(host); });
  sim_.at(seconds(3), [this, host] { sim_.start_daemon(host); });
}

bool Replication::changes_secret() const {
  return std::ranges::any_of(
      nodes_, [](const Node& node) { return node.patroni && node.secret_steps > 0; });
}

// ---- passwords ----

void Replication::change_password(Duration within) {
  ++newest_password_;
  for (std::size_t host = 0; host < nodes_.size(); ++host) {
    sim_.at(sim_.fault_random().below(within), [this, host] {
      nodes_[host].password = newest_password_;
      tell_all_of_variables();
    });
  }
}

void Replication::mistype_password(std::size_t host, Duration lasts) {
  if (std::ranges::contains(nodes_, kMistyped, &Node::password))
    return;
  nodes_[host].password = kMistyped;
  tell_all_of_variables();
  sim_.at(lasts, [this, host] {
    nodes_[host].password = newest_password_;
    tell_of_variables(host);
  });
}

void Replication::alter_role_of_replication() {
  role_lacks_rights_ = true;
  tell_all_of_variables();
}

void Replication::perform(std::size_t host, const supervisor::ReadRoles&) {
  supervisor::RolesSeen seen;
  if (nodes_[host].role != Role::kDown) {
    const Stored stored = nodes_[host].password == password_ ? Stored::kSame : Stored::kOther;
    seen.accounts = {{Stored::kSame, Stored::kSame}, {stored, stored}};
    seen.lacks_rights = role_lacks_rights_;
  }
  tell_agent(host, soon(), seen);
}

void Replication::perform(std::size_t host, const supervisor::SetPassword& order) {
  const Node& node = nodes_[host];
  if (node.role != Role::kPrimary)
    return tell_agent(host, soon(), supervisor::RolesChanged{order.account, "it is no primary"});
  const auto is_other_member = [&](std::size_t each) {
    return each != host && nodes_[each].receives && seen_.is_voter(each) && seen_.works(each);
  };
  if (node.password == kMistyped &&
      std::ranges::any_of(std::views::iota(0UZ, nodes_.size()), is_other_member))
    sim_.violate("password-is-agreed",
                 seen_.host(host).name + " applies a password that only it has");
  sim_.count("happened: a password was changed");
  password_ = node.password;
  tell_agent(host, Duration::zero(), supervisor::RolesChanged{order.account});
}

void Replication::perform(std::size_t host, const supervisor::MendRoles&) {
  if (nodes_[host].role != Role::kPrimary)
    return tell_agent(host, soon(), supervisor::RolesChanged{std::nullopt, "it is no primary"});
  sim_.count("happened: the roles of replication were mended");
  role_lacks_rights_ = false;
  tell_agent(host, Duration::zero(), supervisor::RolesChanged{});
}

}  // namespace fluxpg::simulation
