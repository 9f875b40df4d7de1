// The checks that need no other node.
#include <fcntl.h>
#include <fluxpg/contract.h>
#include <sys/statvfs.h>

#include <cstring>
#include <format>
#include <nlohmann/json.hpp>

#include "base/descriptor.hpp"
#include "supervisor/cli/connection.hpp"
#include "supervisor/cli/doctor/checks.hpp"
#include "supervisor/cli/doctor/redaction.hpp"
#include "supervisor/cli/log_files.hpp"
#include "supervisor/cli/remote.hpp"
#include "supervisor/daemon/config/mounts.hpp"
#include "supervisor/daemon/config/postgres_settings.hpp"
#include "supervisor/daemon/config/spelling.hpp"
#include "supervisor/daemon/os/files.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/output/report/text.hpp"

namespace fluxpg::doctor {

namespace {

constexpr Duration kSlowSync = seconds(1);  // etcd then misses its heartbeats
constexpr std::uint64_t kLeastFreeBytes = std::uint64_t{2 * FLUXPG_FULL_AT_LEAST_MB} << 20;
constexpr const char* kCureOfVolumes =
    "Mount a volume there. On Flux, containerData must be " FLUXPG_DATA_VOLUME
    "|m:etcd:" FLUXPG_ETCD_VOLUME;

// The file has no name, so nothing is left behind, and the folder stays empty for a clone.
int error_of_writing(const std::string& folder) {
  const Descriptor file(::open(folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600));
  if (!file)
    return errno == EOPNOTSUPP ? 0 : errno;
  const std::string page(8192, '\0');
  return ::write(file.get(), page.data(), page.size()) < 0 || ::fsync(file.get()) != 0 ? errno : 0;
}

Finding examine_volume(const std::string& folder) {
  const auto found = [](Outcome outcome, const std::string& text, const char* cure) {
    return Finding{Check::kVolumes, outcome, text, cure};
  };
  const TimePoint began = cli::boot_now();
  struct statvfs space {};
  if (const int error = ::statvfs(folder.c_str(), &space) != 0 ? errno : error_of_writing(folder);
      error != 0) {
    const bool is_full = error == ENOSPC || error == EDQUOT;
    return found(Outcome::kFailed, folder + " cannot be written (" + std::strerror(error) + ")",
                 is_full ? "Free space there, or enlarge the disk, which is hdd on Flux"
                         : "Mount that volume for writing. If it is, check its disk");
  }
  const Duration took = cli::boot_now() - began;
  const std::uint64_t free = std::uint64_t{space.f_bavail} * space.f_frsize;
  if (free < kLeastFreeBytes) {
    return found(Outcome::kFailed, std::format("{} has only {} MB free", folder, free >> 20),
                 "Free space there, or enlarge the disk, which is hdd on Flux");
  }
  if (const std::string why = daemon::why_not_lasting(folder); !why.empty())
    return found(Outcome::kWarning,
                 "A new container would lose the files in " + folder + ", because " + why,
                 kCureOfVolumes);
  if (took > kSlowSync) {
    return found(Outcome::kWarning,
                 std::format("One write to {} has taken {} ms", folder, to_ms(took)),
                 "If that lasts, move this node to a host with a faster disk");
  }
  return found(Outcome::kOk,
               folder + " can be written, and has " + report::gigabytes(free) + " free", "");
}

std::string cure_of_variable(const std::string& name) {
  std::string cure = "Correct that variable, and start the container again";
  for (const daemon::Row& row : daemon::table()) {
    if (row.env == name)
      cure.append(". Its meaning: ").append(row.help);
  }
  return cure;
}

// A daemon that cannot start says why each time, and then that it stops.
Finding silence_of_daemon(const std::string& why) {
  constexpr std::string_view kError = " error ";
  const std::string cause = "fluxpgd does not answer";
  const std::vector<cli::LogLine> lines =
      cli::ProgramLog("fluxpgd", FLUXPG_LOGS, "").read(16 << 10);
  for (std::size_t i = lines.size() - std::min<std::size_t>(lines.size(), 2); i < lines.size();
       ++i) {
    const std::size_t at = lines[i].text.find(kError);
    if (at == std::string::npos)
      continue;
    return {Check::kDaemon, Outcome::kFailed,
            cause + ", and has last said: " + lines[i].text.substr(at + kError.size()),
            "Remove that cause. fluxpgd tries to start again and again", cause};
  }
  return {Check::kDaemon, Outcome::kFailed, why,
          "Mend the failures above. If there are none, restart the container", cause};
}

}  // namespace

Output output_of(const char* command) {
  std::FILE* const pipe = ::popen((std::string("exec 2>&1 < /dev/null; ") + command).c_str(), "re");
  if (pipe == nullptr)
    return {false, std::strerror(errno)};
  std::string text(64 << 10, '\0');
  text.resize(std::fread(text.data(), 1, text.size(), pipe));
  return {::pclose(pipe) == 0, daemon::spelling::trimmed(text)};
}

std::optional<daemon::Settings> check_variables(const daemon::Variables& variables,
                                                const Tell& tell) {
  // Such a sentence begins with the variable's name, and may go on with its value.
  const auto found = [&tell](Outcome outcome, const std::string& sentence) {
    tell({Check::kVariables, outcome, sentence,
          cure_of_variable(sentence.substr(0, sentence.find(' '))), own_words(sentence)});
  };
  const std::vector<std::string> warnings = daemon::variable_warnings(variables);
  for (const std::string& warning : warnings)
    found(Outcome::kWarning, warning);
  const auto loaded =
      daemon::load_settings(FLUXPG_DAEMON_CONFIG, daemon::environment_of(variables));
  if (!loaded) {
    found(Outcome::kFailed, loaded.error());
    return std::nullopt;
  }
  const auto parameters = daemon::postgres_settings(loaded->settings.postgres_settings);
  if (!parameters)
    found(Outcome::kWarning, "POSTGRES_SETTINGS is not used: " + parameters.error());
  if (parameters && warnings.empty())
    tell({Check::kVariables, Outcome::kOk, "All are valid"});
  return loaded->settings;
}

void check_volumes(const Tell& tell) {
  tell(examine_volume(FLUXPG_ETCD_VOLUME));
  const std::string data = cli::data_directory_in_use();
  tell(examine_volume(daemon::is_there(data) ? data : FLUXPG_DATA_VOLUME));
}

void check_backups(const Tell& tell) {
  if (!daemon::is_there(FLUXPG_BACKUP_SETTINGS))
    return tell({Check::kBackups, Outcome::kSkipped, "No backup repository is set up"});
  const Output output = output_of("timeout -k 1 20 /usr/local/bin/backup reach");
  if (output.succeeded)
    return tell({Check::kBackups, Outcome::kOk, "The backup repository can be read"});
  const std::string cause = "The backup repository cannot be read";
  tell({Check::kBackups, Outcome::kFailed,
        cause + ": " + (output.text.empty() ? "it does not answer within 20 s" : output.text),
        "Remove that cause. BACKUP_URL, or else the other BACKUP_ variables, say where the "
        "repository is",
        cause});
}

void check_daemon(const std::string& socket, const Tell& tell) {
  cli::Reply reply = cli::ask(socket, cli::status_as_json());
  // A busy daemon may need longer than one question waits.
  if (!reply)
    reply = cli::ask(socket, cli::status_as_json());
  const nlohmann::json status = nlohmann::json::parse(reply ? reply->body : "", nullptr, false);
  if (!status.is_object())
    return tell(silence_of_daemon(reply.error_or("")));
  tell({Check::kDaemon, Outcome::kOk, "fluxpgd answers"});

  const bool is_healthy = daemon::text_at(status, "health") == "healthy";
  if (is_healthy)
    tell({Check::kCluster, Outcome::kOk, "The cluster is healthy"});
  for (const nlohmann::json& condition : status.value("conditions", nlohmann::json::array())) {
    const std::string code = daemon::text_at(condition, "code");
    if (code == "variable-unused")
      continue;  // check_variables() tells it
    const std::string text = daemon::text_at(condition, "text");
    const Outcome outcome =
        daemon::text_at(condition, "severity") == "warning" ? Outcome::kWarning : Outcome::kFailed;
    const std::string without_text = daemon::text_at(condition, "node") + " [" + code + "]";
    tell({Check::kCluster, outcome, text + " [" + code + "]", daemon::text_at(condition, "remedy"),
          quotes_nothing(code) ? "" : daemon::spelling::trimmed(without_text)});
  }
  // A healthy node has lasting activities too, such as that of a spare one.
  if (is_healthy)
    return;
  for (const nlohmann::json& doing : status.value("doing", nlohmann::json::array())) {
    const std::string waits_for = daemon::text_at(doing, "waits_for");
    if (waits_for.empty())
      continue;
    const std::string what =
        "Under way: " + own_words(daemon::text_at(doing, "what")) + ". It waits for: ";
    tell({Check::kCluster, Outcome::kWarning, what + waits_for, "", what + own_words(waits_for)});
  }
}

}  // namespace fluxpg::doctor
