#include "supervisor/daemon/os/volume/majors.hpp"

#include <filesystem>
#include <format>
#include <set>

#include "base/search.hpp"
#include "supervisor/daemon/os/disk.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

namespace {

constexpr const char* kMajorsFolder = "/usr/lib/postgresql/";

// Also from a text like 18.6. 0: it names none.
std::uint32_t major_named(const std::string& text) {
  const std::string major = text.substr(0, text.find('.'));
  return major.size() <= 2 ? static_cast<std::uint32_t>(number_from_decimal(major).value_or(0)) : 0;
}

std::string what_image_has(const Settings& settings) {
  std::string majors;
  for (const std::uint32_t major : carried_majors(settings))
    majors += (majors.empty() ? "" : " and ") + std::to_string(major);
  return "this image has PostgreSQL " + majors;
}

}  // namespace

std::vector<std::uint32_t> carried_majors(const Settings& settings) {
  // Outside the image there is no module, and the settings name the only major.
  std::set<std::uint32_t> majors;
  each_entry(kMajorsFolder, [&majors](const std::filesystem::path& folder) {
    if (is_there(folder / "bin/postgres-with-module"))
      majors.insert(major_named(folder.filename()));
  });
  if (majors.empty())
    return {settings.postgres_major};
  return {majors.begin(), majors.end()};
}

std::uint32_t wanted_major(const Settings& settings) {
  return major_named(settings.postgres_version);
}

std::uint32_t major_of_data(const Settings& settings) {
  return major_named(postgres_version(settings.postgres_data_dir));
}

std::uint32_t major_for_creation(const Settings& settings) {
  return contains(carried_majors(settings), wanted_major(settings)) ? wanted_major(settings)
                                                                    : settings.postgres_major;
}

std::uint32_t running_major(const Settings& settings) {
  const std::uint32_t of_data = major_of_data(settings);
  return contains(carried_majors(settings), of_data) ? of_data : major_for_creation(settings);
}

std::string running_programs(const Settings& settings) {
  const std::uint32_t major = running_major(settings);
  return major == settings.postgres_major ? settings.postgres_bin_dir
                                          : kMajorsFolder + std::to_string(major) + "/bin";
}

std::string other_postgres_version(const Settings& s) {
  const std::string found = postgres_version(s.postgres_data_dir);
  if (found.empty() || contains(carried_majors(s), major_named(found)))
    return "";
  return std::format(
      "PostgreSQL {0} wrote the data in {1}, and {2}. PostgreSQL is not started, and nothing is "
      "changed. Use an image with PostgreSQL {0}.",
      found, s.postgres_data_dir, what_image_has(s));
}

// An older version only gets a warning, because that variable may be left from another image, and
// release 0.4.0 has ignored it.
std::string missing_wanted_version(const Settings& s) {
  const std::uint32_t wanted = wanted_major(s);
  if (wanted <= s.postgres_major || contains(carried_majors(s), wanted))
    return "";
  return "POSTGRES_VERSION is " + std::to_string(wanted) + ", but " + what_image_has(s) +
         ", so no database is made. Use an image with " + "that version, or change the variable";
}

}  // namespace fluxpg::daemon
