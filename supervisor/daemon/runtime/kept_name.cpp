#include "supervisor/daemon/runtime/kept_name.hpp"

#include "base/search.hpp"
#include "supervisor/core/interface/node_name.hpp"
#include "supervisor/daemon/os/disk.hpp"

namespace fluxpg::daemon {

namespace {

std::string name_file(const Settings& settings) {
  return settings.data_dir + "/name";
}

bool is_node_name(const std::string& name) {
  return name.starts_with("node-") && name.size() > 5 && name.size() < 40 &&
         name.find_first_not_of("0123456789abcdef-", 5) == std::string::npos;
}

}  // namespace

std::string kept_name(const Settings& settings, const supervisor::NodeState& state,
                      const NodeId& self, const std::string& address) {
  const std::string plain = supervisor::name_for(address);
  const auto text = read_file(name_file(settings), 64);
  std::string name = text.value_or("");
  name = name.substr(0, name.find('\n'));
  const auto* voter = find_where(
      state.voters(), [&self](const supervisor::KnownVoter& each) { return each.node == self; });
  if (!is_node_name(name) && voter != nullptr)
    name = text ? voter->name : supervisor::name_for(voter->address);
  const bool has_past =
      state.cluster() || has_postgres_data(settings.postgres_data_dir).value_or(true);
  return is_node_name(name) && (has_past || name.starts_with(plain + "-")) ? name : plain;
}

Done keep_name(const Settings& settings, const std::string& name) {
  return read_file(name_file(settings), 64) == name + "\n"
             ? Done()
             : write_atomically(name_file(settings), name + "\n", 0600);
}

}  // namespace fluxpg::daemon
