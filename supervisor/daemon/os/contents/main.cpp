// data-contents DATA_DIR: prints what the directory holds, as a word that
// database/tools/fluxpg/common/data_contents.py knows.
#include <cstdio>
#include <utility>

#include "supervisor/daemon/os/contents/contents.hpp"

namespace {

using fluxpg::daemon::Contents;

const char* word_for(Contents contents) {
  switch (contents) {
    case Contents::kNothing:
      return "nothing";
    case Contents::kUnfinished:
      return "unfinished";
    case Contents::kSwitching:
      return "switching";
    case Contents::kPartial:
      return "partial";
    case Contents::kDamaged:
      return "damaged";
    case Contents::kComplete:
      return "complete";
  }
  std::unreachable();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fputs("usage: data-contents DATA_DIR\n", stderr);
    return 64;
  }
  const auto contents = fluxpg::daemon::contents_of(argv[1]);
  if (!contents) {
    std::fprintf(stderr, "%s\n", contents.error().c_str());
    return 1;
  }
  std::puts(word_for(*contents));
}
