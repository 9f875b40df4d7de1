#include "supervisor/cli/connection.hpp"

#include <fluxpg/contract.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>

#include "base/descriptor.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::cli {

namespace {

using Clock = std::chrono::steady_clock;
constexpr auto kPatience = std::chrono::milliseconds(1900);  // fluxpgctl must end within 2 s

// In a node: why fluxpgd refuses its settings. Otherwise empty.
std::string settings_fault() {
  if (::access(FLUXPG_DAEMON_CONFIG, R_OK) != 0)
    return "";
  const auto loaded = daemon::load_settings(
      FLUXPG_DAEMON_CONFIG, daemon::environment_of(daemon::clean_own_environment()));
  return loaded ? "" : loaded.error();
}

bool ready(int fd, short events, Clock::time_point until) {
  const auto left =
      std::chrono::duration_cast<std::chrono::milliseconds>(until - Clock::now()).count();
  pollfd wait{fd, events, 0};
  return left > 0 && ::poll(&wait, 1, static_cast<int>(left)) == 1;
}

// The error is an errno.
Expected<Descriptor, int> connect_to(const std::string& path) {
  sockaddr_un address{AF_UNIX, {}};
  if (path.size() >= sizeof(address.sun_path))
    return unexpected(ENAMETOOLONG);
  std::ranges::copy(path, address.sun_path);
  Descriptor fd(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  if (!fd || ::connect(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) != 0)
    return unexpected(errno);
  return fd;
}

bool send_all(int fd, const std::string& line, Clock::time_point until) {
  std::size_t done = 0;
  while (done < line.size()) {
    if (!ready(fd, POLLOUT, until))
      return false;
    const ssize_t n = ::send(fd, line.data() + done, line.size() - done, MSG_NOSIGNAL);
    if (n <= 0)
      return false;
    done += static_cast<std::size_t>(n);
  }
  return true;
}

struct Received {
  std::string bytes;
  int error = 0;  // the errno that has cut them off
};

// Reads until the other side closes the connection, or has sent `one_line`.
Received receive(int fd, Clock::time_point until, bool one_line) {
  std::string all;
  std::array<char, 65536> buffer;
  while (all.size() <= daemon::kMaxReplyBytes) {
    if (!ready(fd, POLLIN, until))
      return {all, ETIMEDOUT};
    const ssize_t n = ::read(fd, buffer.data(), buffer.size());
    if (n < 0)
      return {std::move(all), errno};
    all.append(buffer.data(), static_cast<std::size_t>(n));
    if (n == 0 || (one_line && all.ends_with('\n')))
      return {all};
  }
  return {all, EMSGSIZE};
}

}  // namespace

Reply ask(const std::string& socket, const daemon::StatusRequest& request) {
  const auto until = Clock::now() + kPatience;
  const auto fd = connect_to(socket);
  if (!fd) {
    if (const std::string fault = settings_fault(); !fault.empty())
      return unexpected("fluxpgd cannot start: " + fault);
    return unexpected("fluxpgd cannot be reached on " + socket + ": " + std::strerror(fd.error()) +
                      ".");
  }
  const bool is_sent = send_all(fd->get(), to_line(request), until);
  const std::string line = is_sent ? receive(fd->get(), until, /*one_line=*/true).bytes : "";
  if (line.empty())
    return unexpected("fluxpgd does not answer on " + socket + " within two seconds.");
  if (const auto reply = daemon::reply_from_line(line))
    return *reply;
  return unexpected("fluxpgd's answer on " + socket + " is cut off or not understood.");
}

Expected<std::string, int> ask_console(const std::string& socket, const std::string& line) {
  const auto until = Clock::now() + kPatience;
  const auto fd = connect_to(socket);
  if (!fd)
    return unexpected(fd.error());
  if (!send_all(fd->get(), line, until))
    return unexpected(errno);
  const Received answer = receive(fd->get(), until, /*one_line=*/false);
  if (answer.error != 0)
    return unexpected(answer.error);
  return answer.bytes;
}

}  // namespace fluxpg::cli
