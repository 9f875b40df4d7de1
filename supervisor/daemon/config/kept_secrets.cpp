#include "supervisor/daemon/config/kept_secrets.hpp"

#include <algorithm>
#include <fstream>

#include "base/ids.hpp"
#include "base/text.hpp"

namespace fluxpg::daemon {

std::string kept_secrets_path(const Settings& settings) {
  return settings.data_dir + "/kept-secrets";
}

// One value on each line, then their checksum (FNV-1a).
std::string kept_secrets_text(const KeptSecrets& kept) {
  std::string text = kept.replication_password + "\n";
  for (const std::string& secret : kept.secrets)
    text += secret + "\n";
  std::uint64_t sum = 14695981039346656037ULL;
  for (const char c : text)
    sum = (sum ^ static_cast<unsigned char>(c)) * 1099511628211ULL;
  return text + to_hex(sum) + "\n";
}

KeptSecrets read_kept_secrets(const Settings& settings) {
  std::string text;
  std::getline(std::ifstream(kept_secrets_path(settings)), text, '\0');
  const std::vector<std::string> lines = words_of(text, "\n");
  if (lines.size() < 2)
    return {};
  const KeptSecrets kept{lines.front(), {lines.begin() + 1, lines.end() - 1}};
  return kept_secrets_text(kept) == text ? kept : KeptSecrets{};
}

void continue_with(const KeptSecrets& kept, Settings& settings) {
  settings.kept_replication_password = kept.replication_password;
  if (!settings.secret_is_password)
    return;
  settings.secrets = kept.secrets;
  if (std::ranges::count(kept.secrets, settings.replication_password) == 0)
    settings.secrets.push_back(settings.replication_password);
}

}  // namespace fluxpg::daemon
