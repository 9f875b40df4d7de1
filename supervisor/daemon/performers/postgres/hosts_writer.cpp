#include "supervisor/daemon/performers/postgres/hosts_writer.hpp"

#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::daemon {

namespace {
constexpr Duration kWriteHostsAgain = seconds(2);
}  // namespace

void HostsWriter::handle(const supervisor::WriteHosts& hosts) {
  wanted_ = hosts;
  write();
}

void HostsWriter::write() {
  const auto written = write_hosts(context_.settings, wanted_);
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
