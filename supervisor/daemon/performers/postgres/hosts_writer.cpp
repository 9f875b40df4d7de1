#include "supervisor/daemon/performers/postgres/hosts_writer.hpp"

#include "supervisor/daemon/config/render/hosts.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kWriteHostsAgain = seconds(2);

Done write_hosts(const std::string& file, const supervisor::WriteHosts& wanted) {
  const auto old = read_file(file);
  if (!old)
    return unexpected(old.error());
  const std::string content = render::with_our_hosts(*old, wanted.hosts, wanted.keep_nodes);
  return content == *old ? Done() : write_in_place(file, content);
}

}  // namespace

void HostsWriter::handle(const supervisor::WriteHosts& hosts) {
  wanted_ = hosts;
  write();
}

void HostsWriter::write() {
  const auto written = write_hosts(context_.settings.hosts_file, wanted_);
  trouble_.set(written ? "" : written.error());
  if (written || retries_)
    return;
  retries_ = true;
  context_.later(kWriteHostsAgain, [this] {
    retries_ = false;
    write();
  });
}

}  // namespace fluxpg::daemon
