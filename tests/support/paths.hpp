// Where this checkout and its programs are. Only paths.cpp is compiled with that knowledge, so that ccache can give the objects of
// all tests to another checkout.
#pragma once

#include <string>

namespace fluxpg {

std::string in_repository(const std::string& path);
std::string built_program(const std::string& name);

}  // namespace fluxpg
