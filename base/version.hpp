// Names this build. base/cmake/version.cmake writes the definition, so a new commit compiles
// nothing else.
#pragma once

namespace fluxpg {

// Such as "0.2.0".
const char* release_number();
// Such as "0.2.0+1a2b3c4". If the source does not tell its commit, it is the release number alone.
const char* version();

}  // namespace fluxpg
