#include "simulation/scenario/library.hpp"

#include <filesystem>

namespace fluxpg::scenario {

namespace {

std::filesystem::path library_folder() {
  std::error_code ignored;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  return std::filesystem::canonical(program.parent_path() / "../share/fluxpg/scenarios", ignored);
}

}  // namespace

std::string file_of(const std::string& name) {
  // As the manual's commands have it.
  constexpr std::string_view kInCheckout = "simulation/scenario/files/";
  std::error_code ignored;
  if (std::filesystem::exists(name, ignored))
    return name;
  auto file =
      library_folder() / name.substr(name.starts_with(kInCheckout) ? kInCheckout.size() : 0);
  if (file.extension() != ".yaml")
    file += ".yaml";
  return std::filesystem::exists(file, ignored) ? file.string() : name;
}

std::set<std::string> library_names() {
  std::set<std::string> names;
  std::error_code ignored;
  const auto folder = library_folder();
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder, ignored)) {
    if (entry.path().extension() == ".yaml")
      names.insert(entry.path().lexically_relative(folder).replace_extension().string());
  }
  return names;
}

}  // namespace fluxpg::scenario
