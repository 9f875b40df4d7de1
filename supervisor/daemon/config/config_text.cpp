// Prints all settings: with their current values, or as a reference.
#include <sstream>

#include "base/text.hpp"
#include "supervisor/daemon/config/config_table.hpp"

namespace fluxpg::daemon {

namespace {

std::string with_escape(const std::string& text, char special, char escape) {
  std::string result;
  for (const char c : text)
    result += c == special ? std::string{escape, c} : std::string{c};
  return result;
}

std::string yaml_value(const Row& row, const std::string& value) {
  if (is_secret(row) && !value.empty())
    return "'***'";
  const bool bare = row.kind == Kind::kPort || row.kind == Kind::kNumber ||
                    row.kind == Kind::kFlag || row.kind == Kind::kDuration;
  return bare ? value : "'" + with_escape(value, '\'', '\'') + "'";
}

std::string in_table(const std::string& text) {
  return with_escape(text, '|', '\\');
}

}  // namespace

std::string effective_text(const Loaded& loaded) {
  std::ostringstream out;
  std::string open_section;
  for (const Row& row : table()) {
    const auto [first, key] = cut_at(row.name, '.');
    const std::string section = key.empty() ? "" : first;
    if (section != open_section)
      out << section << ":\n";
    open_section = section;
    out << (key.empty() ? first : "  " + key) << ": " << yaml_value(row, get(loaded.settings, row))
        << "  # " << source_of(loaded, row) << "\n";
  }
  return out.str();
}

std::string reference_text() {
  std::ostringstream out;
  out << "| environment | file | default | allowed | meaning |\n|---|---|---|---|---|\n";
  const Settings defaults;
  for (const Row& row : table()) {
    const std::string value = get(defaults, row);
    const bool none = value.empty() || is_secret(row) || (row.kind == Kind::kPort && value == "0");
    std::string what = allowed(row);
    for (const std::string end : {" is needed", " are needed"}) {
      if (what.ends_with(end))
        what.resize(what.size() - end.size());
    }
    const std::string env = joined(words_of(row.env, "|"), " or ");
    out << "| " << env << " | " << row.name << " | " << (none ? "" : in_table(value)) << " | "
        << in_table(what) << " | " << in_table(row.help) << " |\n";
  }
  return out.str();
}

}  // namespace fluxpg::daemon
