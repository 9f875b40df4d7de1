// Finds variables that are misspelt, or meant for another PostgreSQL image.
#include <algorithm>
#include <numeric>

#include "base/text.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::daemon {

namespace {

// Beginnings of names, and advice. The first match counts.
constexpr std::pair<const char*, const char*> kOfOtherImages[] = {
    {"POSTGRES_HOST_AUTH_METHOD", "every login over the network needs a password"},
    {"POSTGRES_INITDB_WALDIR POSTGRES_INITDB_XLOGDIR", "WAL stays on the data volume"},
    {"SSL_ENABLED SSL_PASSPHRASE SSL_CERT_VALIDITY_DAYS",
     "TLS is always on, with certificates from CLUSTER_SECRET"},
    {"BACKUP_DIR",
     "nightly dumps stay on the data volume, and BACKUP_URL names a bucket for backups"},
    {"BACKUP_INTERVAL_SECONDS", "set DUMPS_EVERY, or BACKUP_EVERY for a bucket"},
    {"BACKUP_RETENTION_COUNT BACKUP_MAX_TOTAL_BYTES",
     "a week of dumps stays, as far as the disk has room. For a bucket, set BACKUP_RETENTION_FULL"},
    {"PATRONI_SYNCHRONOUS_", "set SYNCHRONOUS"},
    {"PATRONI_", "use patronictl edit-config"},
    {"PROXY_ENABLED PROXY_LISTEN_PORT PROXY_HEALTH_", "PRIMARY_PORT always leads to the primary"},
    {"HOST_PROXY_PORT",
     "applications reach PRIMARY_PORT and POOL_PORT inside the app, so these need no port of the "
     "host"},
    {"ALLOW_PG_DATA_WIPE", "a node never overwrites the data of another database"},
    {"BOOTSTRAP_PEER_ CLUSTER_SEED_IPS RETIRED_CLUSTER_IPS",
     "the nodes find each other through the Flux API, or through NODES"},
    {"ALLOW_NEW_CLUSTER_ ALLOW_ANY_NODE_ AUTO_BOOTSTRAP_ DEAD_CLUSTER_ DESIRED_STATE_ "
     "UPDATE_INTERVAL_SECONDS ETCD_",
     "fluxpgd forms and repairs the cluster by its own rules"},
    {"POSTGRES_ POSTGRESQL_",
     "fluxpgd --reference lists the variables, and POSTGRES_SETTINGS takes PostgreSQL's settings"}};

std::size_t edit_distance(const std::string& a, const std::string& b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0U);
  for (const char c : a) {
    std::size_t diagonal = row[0]++;
    for (std::size_t i = 0; i < b.size(); ++i) {
      const std::size_t above = row[i + 1];
      row[i + 1] = std::min({above + 1, row[i] + 1, diagonal + (c == b[i] ? 0 : 1)});
      diagonal = above;
    }
  }
  return row.back();
}

std::string nearest(const std::string& name, const std::vector<std::string>& known) {
  std::string best;
  std::size_t least = 3;
  for (const std::string& candidate : known) {
    const std::size_t distance = edit_distance(lower_case(name), lower_case(candidate));
    // Two edits turn a short name into another program's, unless letters are only swapped.
    const bool close =
        distance < 2 || candidate.size() > 9 || std::ranges::is_permutation(name, candidate);
    if (distance < least && close) {
      best = candidate;
      least = distance;
    }
  }
  return best;
}

std::string advice(const std::string& name, const std::vector<std::string>& known) {
  if (const std::string meant = nearest(name, known); !meant.empty())
    return "did you mean " + meant + "?";
  if (name.ends_with("_FILE") && std::ranges::count(known, name.substr(0, name.size() - 5)) != 0)
    return "set " + name.substr(0, name.size() - 5) + " itself.";
  for (const auto& [beginnings, text] : kOfOtherImages) {
    for (const std::string& beginning : words_of(beginnings, " ")) {
      if (name.starts_with(beginning))
        return std::string(text) + ".";
    }
  }
  return "";
}

}  // namespace

std::string shown_variable(const std::string& name) {
  const std::size_t end = name.find_first_of(" \t:", name.find_first_not_of(" \t"));
  const bool goes_on =
      end != std::string::npos && name.find_first_not_of(" \t:", end) != std::string::npos;
  return printable(goes_on ? name.substr(0, end) + " ..." : name);
}

std::vector<std::string> variable_warnings(const Variables& variables) {
  std::vector<std::string> known = variable_names();
  for (const std::string& name : variable_names()) {
    if (may_come_from_file(name))
      known.push_back(name + "_FILE");
  }
  std::vector<std::string> warnings;
  for (const auto& [name, value] : variables) {
    if (value.empty())
      continue;
    if (std::ranges::count(known, name) == 0) {
      if (const std::string text = advice(name, known); !text.empty())
        warnings.push_back(shown_variable(name) + " is not used: " + text);
    } else if (is_verbatim_variable(name) && spelling::unquoted(value) != value) {
      warnings.push_back(
          name + " has quotes or blanks around it. fluxpg takes them as a part of the value.");
    } else if (name == "CLUSTER_SECRET" &&
               (value.find(", ") != std::string::npos || value.find(" ,") != std::string::npos)) {
      warnings.push_back(name +
                         " has a blank beside a comma. fluxpg takes it as a part of that secret.");
    }
  }
  if (variables.contains("NODES") && variables.contains("FLUX_API_URL"))
    warnings.emplace_back("FLUX_API_URL is not used: NODES is set.");
  return warnings;
}

}  // namespace fluxpg::daemon
