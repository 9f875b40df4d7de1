#include "supervisor/daemon/probes/diagnosis/data_directory.hpp"

#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/contents/contents.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/volume/majors.hpp"

namespace fluxpg::daemon {

// A failure of pg_controldata for any other reason is no verdict, and the next call asks again.
bool DataDirectoryCheck::is_damaged(const std::string& control) {
  if (judged_ == control)
    return is_damaged_;
  if (asks_)
    return false;
  asks_ = true;
  const Settings& s = context_.settings;
  const Child child{{running_programs(s) + "/pg_controldata", s.postgres_data_dir}, seconds(30)};
  ask_child(context_, child, [this, control](const Done& done, const std::string& said) {
    asks_ = false;
    const bool is_short = said.contains("pg_control\": read ");
    is_damaged_ = is_short || said.contains("CRC checksum does not match") ||
                  said.contains("byte ordering mismatch");
    judged_ = done || is_damaged_ ? std::optional(control) : std::nullopt;
  });
  return false;
}

DataDirectory DataDirectoryCheck::inspect() {
  const std::string& path = context_.settings.postgres_data_dir;
  const auto contents = contents_of(path);
  if (contents != Contents::kComplete && contents != Contents::kDamaged)
    return {};
  DataDirectory found{true, postgres_system_id(path), std::nullopt};
  const auto control = read_file(path + "/global/pg_control");
  const std::string version = postgres_version(path);
  if (!version.empty() && version != std::to_string(running_major(context_.settings))) {
    found.symptom = Symptom{Cause::kFormat, "PG_VERSION says " + version};
  } else if (!control) {
    found.symptom = Symptom{Cause::kHost, control.error()};
  } else if (is_damaged(*control)) {
    found.system_id.clear();
    found.symptom =
        Symptom{Cause::kDamage, "global/pg_control is incomplete, or has a wrong checksum"};
  } else if (version.empty()) {
    found.symptom = Symptom{Cause::kDamage, "PG_VERSION is missing, or contains no version"};
  }
  return found;
}

}  // namespace fluxpg::daemon
