#include "simulation/harness/containers/processes.hpp"

#include <arpa/inet.h>
#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <memory>
#include <sstream>
#include <thread>

#include "base/ids.hpp"

namespace fluxpg::harness {

namespace {

constexpr std::size_t kWords = 4;  // the program's name may follow an interpreter and its options

std::string link_of(const std::string& path) {
  std::array<char, 64> target{};
  const ssize_t length = ::readlink(path.c_str(), target.data(), target.size());
  return length < 0 ? "" : std::string(target.data(), static_cast<std::size_t>(length));
}

// Empty if the process has just ended.
std::string content_of(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path, std::ios::binary).rdbuf();
  return text.str();
}

Process read_process(const std::string& pid) {
  Process process;
  process.pid = static_cast<pid_t>(std::stol(pid));
  const std::string stat = content_of("/proc/" + pid + "/stat");
  if (const std::size_t name_end = stat.rfind(") "); name_end != std::string::npos)
    process.state = stat[name_end + 2];
  const std::string words = content_of("/proc/" + pid + "/cmdline");
  process.title = words.substr(0, words.find('\0'));
  for (std::size_t at = 0; at < words.size() && process.command.size() < kWords;) {
    const std::size_t end = std::min(words.find('\0', at), words.size());
    const std::string word = words.substr(at, end - at);
    process.command.push_back(word.substr(word.rfind('/') + 1));
    at = end + 1;
  }
  return process;
}

sockaddr_in endpoint(const std::string& address, int port) {
  sockaddr_in to{};
  to.sin_family = AF_INET;
  to.sin_port = htons(static_cast<std::uint16_t>(port));
  ::inet_pton(AF_INET, address.c_str(), &to.sin_addr);
  return to;
}

bool connects_here(const std::string& address, int port, Duration deadline) {
  const int descriptor = ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  const sockaddr_in to = endpoint(address, port);
  bool connected = ::connect(descriptor, reinterpret_cast<const sockaddr*>(&to), sizeof(to)) == 0;
  if (!connected && errno == EINPROGRESS) {
    pollfd wait{descriptor, POLLOUT, 0};
    int error = 0;
    socklen_t size = sizeof(error);
    connected = ::poll(&wait, 1, static_cast<int>(to_ms(deadline))) == 1 &&
                ::getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &error, &size) == 0 && error == 0;
  }
  ::close(descriptor);
  return connected;
}

}  // namespace

bool Process::is(const std::string& program) const {
  return std::find(command.begin(), command.end(), program) != command.end();
}

std::vector<Process> processes_of(pid_t init) {
  std::vector<Process> found;
  const std::string container = link_of("/proc/" + std::to_string(init) + "/ns/pid");
  if (init <= 0 || container.empty())
    return found;
  const std::unique_ptr<DIR, int (*)(DIR*)> folder(::opendir("/proc"), ::closedir);
  while (const dirent* entry = folder ? ::readdir(folder.get()) : nullptr) {
    const std::string pid = entry->d_name;
    if (!number_from_decimal(pid) || link_of("/proc/" + pid + "/ns/pid") != container)
      continue;
    if (Process process = read_process(pid); process.state != 'Z' && !process.command.empty())
      found.push_back(std::move(process));
  }
  return found;
}

std::vector<Process> processes_of(pid_t init, const std::string& program) {
  std::vector<Process> found = processes_of(init);
  std::erase_if(found, [&program](const Process& process) { return !process.is(program); });
  return found;
}

std::string load_of_machine() {
  std::string load = "unknown";
  std::ifstream("/proc/loadavg") >> load;
  std::string text = "This machine's load is " + load + ", on " +
                     std::to_string(std::thread::hardware_concurrency()) + " cores.";
  // The load also counts the processes that wait for a slow disk.
  for (const std::string resource : {"cpu", "io", "memory"}) {
    std::string pressure;
    if (std::getline(std::ifstream("/proc/pressure/" + resource), pressure))
      text += " Pressure on " + resource + ": " + pressure + ".";
  }
  return text;
}

bool enter_network(pid_t init) {
  const int network = init <= 0 ? -1
                                : ::open(("/proc/" + std::to_string(init) + "/ns/net").c_str(),
                                         O_RDONLY | O_CLOEXEC);
  if (network < 0)
    return false;
  const bool entered = ::setns(network, CLONE_NEWNET) == 0;
  ::close(network);
  return entered;
}

bool connects(pid_t from, const std::string& address, int port, Duration deadline) {
  bool connected = false;
  std::thread([&] {
    connected = enter_network(from) && connects_here(address, port, deadline);
  }).join();
  return connected;
}

void send_datagrams(pid_t from, const std::string& address, int port, int count) {
  std::thread([&] {
    if (!enter_network(from))
      return;
    const int descriptor = ::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    const sockaddr_in to = endpoint(address, port);
    for (int i = 0; i < count; ++i)
      ::sendto(descriptor, "", 1, 0, reinterpret_cast<const sockaddr*>(&to), sizeof(to));
    ::close(descriptor);
  }).join();
}

}  // namespace fluxpg::harness
