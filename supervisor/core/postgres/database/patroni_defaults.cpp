#include "supervisor/core/postgres/database/patroni_defaults.hpp"

#include <algorithm>
#include <format>

#include "supervisor/core/record/patroni_config.hpp"

namespace fluxpg::supervisor {

namespace {
constexpr Duration kRetryDefaults = seconds(5);
constexpr Duration kDeadline = seconds(3);

// True if all live nodes have the same POSTGRES_SETTINGS. During an update they differ, and each
// new remover would write its own.
bool settings_agreed(const Observation& observed) {
  const auto& own = observed.gossip.self().postgres_settings;
  const auto& others = observed.gossip.members();
  return own && std::ranges::all_of(others, [&](const auto& other) {
           return !observed.alive(other.first) || other.second.info.postgres_settings == own;
         });
}
}  // namespace

// FNV-1a: std::hash may differ between versions.
std::uint64_t fingerprint(const std::map<std::string, std::string>& settings) {
  std::uint64_t hash = 14695981039346656037ULL;
  for (const auto& [name, value] : settings) {
    for (const char c : name + "=" + value + "\n")
      hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211ULL;
  }
  return hash;
}

void PatroniDefaults::tick(const Now& now, const Observation& observed, bool acts, Effects& out) {
  const auto& config = observed.view.patroni_config();
  if (!acts || !observed.config.runs_patroni || !config || observed.instances == 0 ||
      now.boot < next_)
    return;
  if (settled_ == Basis{config->mod_revision, observed.instances, settings_agreed(observed)})
    return;
  next_ = now.boot + kRetryDefaults;
  out.ask_own(Step::kRead,
              etcd::Range{.key = record::patroni_written_key(observed.config.app), .limit = 1},
              kDeadline);
}

void PatroniDefaults::handle(const Observation& observed, DefaultsStep step,
                             const etcd::Result& result, Effects& out) {
  // After an error, tick() tries again.
  const auto* written = etcd::answer_as<etcd::RangeResult>(result);
  const auto* txn = etcd::answer_as<etcd::TxnResult>(result);
  if (step == Step::kRead && written != nullptr)
    compare(observed, *written, out);
  if (step == Step::kWrite && txn != nullptr && txn->succeeded) {
    const char* mode = observed.config.strict_commit   ? "strict"
                       : observed.config.quorum_commit ? "quorum"
                                                       : "off";
    out.info(std::format("Patroni's configuration in etcd was updated: SYNCHRONOUS={}, {} nodes",
                         mode, observed.instances));
  }
}

void PatroniDefaults::compare(const Observation& observed, const etcd::RangeResult& written,
                              Effects& out) {
  const auto& config = observed.view.patroni_config();
  if (!config)
    return;
  const etcd::KeyValue last = written.kvs.empty() ? etcd::KeyValue{} : written.kvs.front();
  record::WantedPatroniConfig wanted{
      observed.config.quorum_commit, observed.instances, {}, observed.config.strict_commit};
  if (settings_agreed(observed))
    wanted.parameters = observed.config.postgres_settings;
  const auto update = record::update_patroni_config(config->value, last.value, wanted);
  if (!update) {
    settled_ = Basis{config->mod_revision, observed.instances, wanted.parameters.has_value()};
    return;
  }
  const std::string config_key = record::patroni_config_key(observed.config.app);
  const std::string written_key = record::patroni_written_key(observed.config.app);
  std::vector<etcd::Compare> unchanged{etcd::unchanged(written_key, last.mod_revision)};
  // An operator may have edited the configuration since it was read.
  unchanged.push_back(etcd::unchanged(config_key, config->mod_revision));
  out.ask_own(Step::kWrite,
              etcd::Txn{std::move(unchanged),
                        {etcd::Put{config_key, update->config, {}},
                         etcd::Put{written_key, update->written, {}}}},
              kDeadline);
}

}  // namespace fluxpg::supervisor
