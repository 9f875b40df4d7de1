#include "supervisor/core/record/patroni_config.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

namespace fluxpg::record {
namespace {

using OrderedJson = nlohmann::ordered_json;

constexpr std::int64_t kFirstMaximumLag = 1048576;  // used before SYNCHRONOUS existed

struct Setting {
  const char* name;
  OrderedJson wanted;
  std::vector<OrderedJson> defaults;  // what a new cluster starts with, in any version of fluxpg
};

// From five nodes on, two standbys confirm each commit. With one, Patroni could promote no node
// after the primary and a standby died together.
std::vector<Setting> settings(const WantedPatroniConfig& wanted, const OrderedJson& written) {
  std::vector<Setting> result{
      {"synchronous_mode", wanted.quorum ? OrderedJson("quorum") : OrderedJson(false), {"quorum"}},
      {"synchronous_node_count", wanted.nodes < 5 ? 1 : 2, {1}},
      {"maximum_lag_on_failover",
       maximum_lag_on_failover(wanted.quorum),
       {kFirstMaximumLag, maximum_lag_on_failover(true), maximum_lag_on_failover(false)}}};
  // Until SYNCHRONOUS=strict is set for the first time, this value is the operator's.
  if (wanted.strict || written.contains("synchronous_mode_strict"))
    result.push_back(
        {"synchronous_mode_strict", is_strict(wanted.strict, wanted.nodes), {false, true}});
  return result;
}

bool is_ours(const Setting& setting, const OrderedJson& config, const OrderedJson& written) {
  const auto current = config.find(setting.name);
  if (current == config.end() || current->is_null())
    return true;
  const auto last = written.find(setting.name);
  if (last != written.end())
    return *current == *last;
  const auto& defaults = setting.defaults;
  return *current == setting.wanted ||
         std::find(defaults.begin(), defaults.end(), *current) != defaults.end();
}

// The object with this name; empty if there is none.
OrderedJson object_at(const OrderedJson& json, const char* name) {
  const auto found = json.is_object() ? json.find(name) : json.end();
  return found != json.end() && found->is_object() ? *found : OrderedJson::object();
}

// What a new cluster starts with; null: nothing. Patroni's own defaults for these are too small.
OrderedJson first_value(const std::string& parameter) {
  if (parameter == "max_connections")
    return "300";
  if (std::ranges::count(kReplicationLimits, parameter) != 0)
    return kAmpleReplication;
  return parameter == "wal_level" ? OrderedJson("replica") : OrderedJson();
}

void update_parameters(OrderedJson& config, OrderedJson& written,
                       const std::map<std::string, std::string>& wanted) {
  OrderedJson postgresql = object_at(config, "postgresql");
  OrderedJson parameters = object_at(postgresql, "parameters");
  const OrderedJson last = object_at(written, "parameters");
  OrderedJson now = OrderedJson::object();
  for (const auto& [name, value] : last.items()) {
    if (wanted.count(name) != 0 || parameters.value(name, OrderedJson()) != value)
      continue;
    parameters[name] = first_value(name);
    if (parameters[name].is_null())
      parameters.erase(name);
  }
  for (const auto& [name, value] : wanted) {
    const OrderedJson current = parameters.value(name, OrderedJson());
    const bool ours =
        current.is_null() || current == value || current == last.value(name, first_value(name));
    if (ours)
      parameters[name] = value;
    if (ours || last.contains(name))
      now[name] = ours ? OrderedJson(value) : last[name];
  }
  if (parameters != object_at(postgresql, "parameters")) {
    postgresql["parameters"] = parameters;
    config["postgresql"] = postgresql;
  }
  if (now != last)
    written["parameters"] = now;
}

// The limits stay when the cluster shrinks, because PostgreSQL does not start with more slots than
// it may have.
void add_missing_limits(OrderedJson& config) {
  OrderedJson postgresql = object_at(config, "postgresql");
  OrderedJson parameters = object_at(postgresql, "parameters");
  for (const char* name : kReplicationLimits) {
    if (parameters[name].is_null())
      parameters[name] = kAmpleReplication;
  }
  postgresql["parameters"] = parameters;
  config["postgresql"] = postgresql;
}

std::string text(const OrderedJson& json) {
  return json.dump(-1, ' ', false, OrderedJson::error_handler_t::replace);
}

}  // namespace

std::optional<PatroniUpdate> update_patroni_config(std::string_view config,
                                                   std::string_view written,
                                                   const WantedPatroniConfig& wanted) {
  const OrderedJson before = OrderedJson::parse(config, nullptr, false);
  const OrderedJson written_before =
      written.empty() ? OrderedJson::object() : OrderedJson::parse(written, nullptr, false);
  if (!before.is_object() || !written_before.is_object())
    return std::nullopt;
  OrderedJson after = before;
  OrderedJson written_after = written_before;
  for (const Setting& setting : settings(wanted, written_before)) {
    if (is_ours(setting, before, written_before))
      after[setting.name] = written_after[setting.name] = setting.wanted;
  }
  if (wanted.parameters)
    update_parameters(after, written_after, *wanted.parameters);
  if (outgrows_patronis_limits(wanted.nodes))
    add_missing_limits(after);
  if (after == before && written_after == written_before)
    return std::nullopt;
  return PatroniUpdate{text(after), text(written_after)};
}

}  // namespace fluxpg::record
