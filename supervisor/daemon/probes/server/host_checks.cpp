#include "supervisor/daemon/probes/server/host_checks.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <filesystem>
#include <format>
#include <sstream>

#include "base/descriptor.hpp"
#include "base/ids.hpp"
#include "supervisor/daemon/clients/tool_report.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

namespace {

template <class Address>
bool knock_at(int family, const Address& address) {
  const Descriptor fd(::socket(family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!fd)
    return true;  // says nothing about the server
  const timeval limit{5, 0};
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
    ::setsockopt(fd.get(), SOL_SOCKET, option, &limit, sizeof limit);
  const std::array<std::uint32_t, 2> ssl_request{htonl(8), htonl(80877103)};
  char answer = 0;
  // A proxy that turns the connection away has reacted, too.
  return ::connect(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 &&
         (::send(fd.get(), ssl_request.data(), sizeof ssl_request, MSG_NOSIGNAL) < 0 ||
          ::recv(fd.get(), &answer, 1, 0) >= 0 || errno != EAGAIN);
}

}  // namespace

std::string write_through(const std::string& directory) {
  const Descriptor fd(::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  const int error = fd && ::futimens(fd.get(), nullptr) == 0 && ::fsync(fd.get()) == 0 ? 0 : errno;
  // Other errors, such as a missing directory or permission, say nothing about the disk.
  const bool of_disk =
      error == EROFS || error == EIO || error == EUCLEAN || error == ESTALE || error == ENOTCONN;
  return of_disk ? std::generic_category().message(error) : "";
}

std::uint64_t sectors_written(const std::string& directory) {
  struct stat found {};
  if (::stat(directory.c_str(), &found) != 0)
    return 0;
  const auto file =
      std::format("/sys/dev/block/{}:{}/stat", major(found.st_dev), minor(found.st_dev));
  std::istringstream fields(read_file(file).value_or(""));
  std::uint64_t seventh = 0;
  for (int i = 0; i < 7; ++i)
    fields >> seventh;
  return seventh;
}

std::string refusal_in(const std::string& file) {
  const ToolReport refusal = read_tool_report(file);
  return refusal.conditions.empty() ? "" : refusal.conditions.front().text;
}

bool answers_tls_request(const std::string& host, std::uint16_t port) {
  if (host.starts_with('/')) {
    sockaddr_un local{AF_UNIX, {}};
    (host + "/.s.PGSQL." + std::to_string(port)).copy(local.sun_path, sizeof local.sun_path - 1);
    return knock_at(AF_UNIX, local);
  }
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  ::inet_pton(AF_INET, host.c_str(), &address.sin_addr);
  return knock_at(AF_INET, address);
}

std::vector<ProcessState> all_processes() {
  std::vector<ProcessState> found;
  each_entry("/proc", [&found](const std::filesystem::path& process) {
    const auto pid = number_from_decimal(process.filename().string());
    // "17 (postgres) S 1 ...".
    const std::string line = pid ? read_file(process / "stat").value_or("") : "";
    const std::size_t name = line.find('(') + 1;
    const std::size_t after = line.rfind(')');
    if (after == std::string::npos)
      return;
    char state = 0;
    int parent = 0;
    std::istringstream fields(line.substr(after + 1));
    fields >> state >> parent;
    constexpr int kFieldsBeforeTimes = 9;
    std::string skipped;
    for (int i = 0; i < kFieldsBeforeTimes; ++i)
      fields >> skipped;
    std::uint64_t own_ticks = 0;
    std::uint64_t kernel_ticks = 0;
    fields >> own_ticks >> kernel_ticks;
    found.push_back({static_cast<int>(*pid), parent, line.substr(name, after - name),
                     state == 'T' || state == 't', own_ticks + kernel_ticks,
                     state == 'R' || state == 'D'});
  });
  return found;
}

std::string title_of(int pid) {
  const std::string words = read_file("/proc/" + std::to_string(pid) + "/cmdline").value_or("");
  return words.substr(0, words.find('\0'));
}

}  // namespace fluxpg::daemon
