// Writes a text into YAML, in the same way for all files.
#pragma once

#include <string>

namespace YAML {
class Emitter;
}

namespace fluxpg::render {

// Always uses quotes. Otherwise some versions of YAML would read a text such as "no" or "1e3" as
// another type.
void text(YAML::Emitter& out, const char* key, const std::string& value);

}  // namespace fluxpg::render
