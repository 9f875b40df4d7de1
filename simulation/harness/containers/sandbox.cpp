#include "simulation/harness/containers/sandbox.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <iterator>
#include <set>
#include <thread>

#include "base/ids.hpp"
#include "simulation/harness/containers/disk.hpp"
#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/containers/interrupt.hpp"

namespace fluxpg::harness {

namespace {

constexpr const char* kLabel = "fluxpg-harness";
const std::filesystem::path kFolders = "/var/lib/fluxpg-harness";
constexpr int kFirstSubnet = 64;  // of 198.18.0.0/16; other tests use lower numbers
constexpr int kLastSubnet = 95;
constexpr std::uint64_t kMemoryOfNode = 200 << 10;  // KiB; 130 MB were measured

// Identifies a process by id and start time, because process ids are reused.
std::string owner(const std::string& pid) {
  std::ifstream in("/proc/" + pid + "/stat");
  std::string stat{std::istreambuf_iterator<char>(in), std::istreambuf_iterator<char>()};
  std::size_t at = stat.rfind(") ");
  constexpr int kFieldsBeforeStart = 20;
  for (int i = 0; i < kFieldsBeforeStart && at != std::string::npos; ++i)
    at = stat.find(' ', at + 1);
  return at == std::string::npos ? ""
                                 : pid + "." + stat.substr(at + 1, stat.find(' ', at + 1) - at - 1);
}

void remove_with(const Words& remove, const Words& list) {
  const auto found = lines_of(run(list).out);
  if (found.empty())
    return;
  Words command = remove;
  command.insert(command.end(), found.begin(), found.end());
  run(command, minutes(2));
}

void remove_all(const std::string& of) {
  const std::string filter = "label=" + std::string(kLabel) + "=" + of;
  const std::filesystem::path folder =
      kFolders / ("run-" + std::filesystem::path(of).filename().string());
  std::error_code absent;
  // A process that waits for a frozen disk cannot be killed.
  for (const auto& entry : std::filesystem::directory_iterator(folder, absent))
    Disk(entry).thaw();
  remove_with({"docker", "rm", "-f", "-v"}, {"docker", "ps", "-aq", "--filter", filter});
  for (const auto& entry : std::filesystem::directory_iterator(folder, absent))
    Disk(entry).unmount();
  std::filesystem::remove_all(folder, absent);
  remove_with({"docker", "network", "rm"}, {"docker", "network", "ls", "-q", "--filter", filter});
  remove_with({"docker", "volume", "rm", "-f"},
              {"docker", "volume", "ls", "-q", "--filter", filter});
}

std::uint64_t available_memory() {
  std::ifstream in("/proc/meminfo");
  for (std::string word; in >> word;) {
    std::uint64_t kilobytes = 0;
    if (word == "MemAvailable:" && in >> kilobytes)
      return kilobytes;
  }
  return 0;
}

}  // namespace

void check_machine(const std::string& image, std::size_t nodes) {
  if (::geteuid() != 0)
    throw Failure{kExitUnavailable,
                  "the harness must run as root: it cuts links inside the containers' networks"};
  for (const Words& needed : {Words{"docker", "--version"}, Words{"nsenter", "--version"},
                              Words{"iptables", "--version"}}) {
    if (!run(needed).ok())
      throw Failure{kExitUnavailable, "`" + needed.front() + "` is not installed"};
  }
  if (!run({"docker", "info"}).ok())
    throw Failure{kExitUnavailable, "Docker does not run; docker/engine starts it"};
  if (!run({"docker", "image", "inspect", image}).ok())
    throw Failure{kExitUnavailable,
                  "the image " + image +
                      " is missing; build it with: docker build -f docker/Dockerfile -t " + image +
                      " ."};
  const std::uint64_t needed = nodes * kMemoryOfNode;
  if (available_memory() < needed) {
    throw Failure{kExitUnavailable, std::to_string(nodes) + " nodes need " +
                                        std::to_string(needed >> 10) + " MB of memory, and only " +
                                        std::to_string(available_memory() >> 10) + " MB are free"};
  }
}

void remove_leftovers() {
  const std::string filter = "label=" + std::string(kLabel);
  const std::string format = "{{.Label \"" + std::string(kLabel) + "\"}}";
  std::set<std::string> owners;
  for (const Words& list : {Words{"docker", "ps", "-a"}, Words{"docker", "network", "ls"},
                            Words{"docker", "volume", "ls"}}) {
    Words command = list;
    command.insert(command.end(), {"--filter", filter, "--format", format});
    for (const std::string& each : lines_of(run(command).out))
      owners.insert(each);
  }
  for (const std::string& each : owners) {
    if (owner(each.substr(0, each.find('.'))) != each)
      remove_all(each);
  }
}

Descriptor turn_to_start() {
  Descriptor program(::open("/proc/self/exe", O_RDONLY | O_CLOEXEC));
  // A blocking call would not notice Ctrl-C, because the signals are held back.
  while (::flock(program.get(), LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
    stop_if_interrupted();
    std::this_thread::sleep_for(milliseconds(200));
  }
  return program;
}

Words Sandbox::label() {
  return {"--label", std::string(kLabel) + "=" + owner(std::to_string(::getpid()))};
}

std::string Sandbox::folder() {
  return kFolders / ("run-" + owner(std::to_string(::getpid())));
}

Sandbox::Sandbox(bool keep) : keep_(keep) {
  Output last;
  for (int subnet = kFirstSubnet; subnet <= kLastSubnet; ++subnet) {
    subnet_ = "198.18." + std::to_string(subnet) + ".";
    network_ = "fluxpg-harness-" + std::to_string(::getpid()) + "-" + std::to_string(subnet);
    Words command = {"docker", "network", "create", "--internal", "--subnet", subnet_ + "0/24"};
    for (const std::string& word : label())
      command.push_back(word);
    command.push_back(network_);
    last = run(command);
    if (last.ok())
      return;
  }
  throw Failure{kExitUnavailable,
                "every network from 198.18.64.0/24 to 198.18.95.0/24 is in use: " + last.err};
}

Sandbox::~Sandbox() {
  if (!keep_)
    remove_all(owner(std::to_string(::getpid())));
}

}  // namespace fluxpg::harness
