#include "supervisor/daemon/probes/disk/page_walk.hpp"

#include <algorithm>

namespace fluxpg::daemon {

void PageWalk::step(const std::string& data_dir, std::uint64_t bytes) {
  found.clear();
  if (!files) {
    auto listed = page_files(data_dir);
    if (!listed)
      return;
    for (const PageFile& file : *listed)
      total += file.bytes;
    files = std::make_shared<const std::vector<PageFile>>(std::move(*listed));
  }
  auto file = std::ranges::lower_bound(*files, place.path, {}, &PageFile::path);
  for (bytes = bytes / kPageSize * kPageSize; bytes > 0 && file != files->end();) {
    if (place.path != file->path)
      place = {file->path};
    const PagesRead read = read_pages(data_dir, place, bytes);
    if (read.failed)
      return;
    if (read.bad)
      found.push_back(*read.bad);
    place.offset += read.bytes;
    if ((read.bad || read.bytes < bytes) && ++file != files->end())
      place = {file->path};
    bytes -= read.bytes;
  }
  ended = file == files->end();
}

}  // namespace fluxpg::daemon
