// The files of the folder page/, which the build puts into the program.
#pragma once

#include <string_view>

namespace fluxpg::cli::ui {

// `path` is such as "/index.html". Empty if there is no such file.
std::string_view page_file(std::string_view path);

}  // namespace fluxpg::cli::ui
