#include "simulation/harness/containers/daemon_probe.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <sstream>

namespace fluxpg::harness {

namespace {

using Json = nlohmann::json;

constexpr int kPatienceMs = 900;  // a stopped daemon accepts connections and answers nothing

std::string exchange_line(const std::string& path, const std::string& question,
                          const char* end = "\n") {
  std::string answer;
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (path.size() >= sizeof(address.sun_path))
    return answer;
  std::copy(path.begin(), path.end(), address.sun_path);
  const int descriptor = ::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (::connect(descriptor, reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0 &&
      ::send(descriptor, question.data(), question.size(), MSG_NOSIGNAL) ==
          static_cast<ssize_t>(question.size())) {
    std::array<char, 65536> buffer{};
    pollfd wait{descriptor, POLLIN, 0};
    while (!answer.ends_with(end) && ::poll(&wait, 1, kPatienceMs) == 1) {
      const ssize_t count = ::read(descriptor, buffer.data(), buffer.size());
      if (count <= 0)
        break;
      answer.append(buffer.data(), static_cast<std::size_t>(count));
    }
  }
  ::close(descriptor);
  return answer;
}

std::string text_of(const Json& value) {
  return value.is_string() ? value.get<std::string>() : "";
}

DaemonAnswer answer_from(const Json& said, std::chrono::steady_clock::time_point asked) {
  DaemonAnswer out;
  out.asked = asked;
  out.status.health = said.value("health", "");
  out.status.evictions = said.value("evictions", "");
  out.status.voters_live = said.value("voters_live", std::size_t{0});
  out.status.failures_survivable = said.value("failures_survivable", std::size_t{0});
  for (const Json& problem : said.value("problems", Json::array()))
    out.status.sentences.push_back(text_of(problem));
  for (const Json& doing : said.value("doing", Json::array())) {
    const std::string waits_for = doing.contains("waits_for") ? text_of(doing["waits_for"]) : "";
    out.status.sentences.push_back(doing.value("what", "") +
                                   (waits_for.empty() ? "" : " waits for: " + waits_for));
  }
  out.leaves = said.contains("leave") && said["leave"].is_object();
  out.node_id = text_of(said.value("self", Json()));
  for (const Json& member : said.value("members", Json::array())) {
    const std::string address = member.value("address", "");
    if (text_of(member.value("node_id", Json())) == out.node_id)
      out.name = member.value("name", "");
    out.gossip[address.substr(0, address.find(':'))] = member.value("gossip", "");
  }
  return out;
}

}  // namespace

std::optional<DaemonAnswer> ask_daemon(pid_t init) {
  const std::string path = "/proc/" + std::to_string(init) + "/root/run/fluxpg/status.sock";
  const auto asked = std::chrono::steady_clock::now();
  try {
    const Json reply = Json::parse(
        exchange_line(path, "{\"verb\":\"status\",\"format\":\"json\"}\n"), nullptr, false);
    if (!reply.is_object())
      return std::nullopt;
    const Json said = Json::parse(reply.value("body", ""), nullptr, false);
    return said.is_object() ? std::optional(answer_from(said, asked)) : std::nullopt;
  } catch (const Json::exception&) {  // a field has another type than expected
    return std::nullopt;
  }
}

std::optional<std::string> ask_haproxy(pid_t init) {
  constexpr unsigned kInMaintenance = 1;
  const std::string answer =
      exchange_line("/proc/" + std::to_string(init) + "/root/run/fluxpg/haproxy.sock",
                    "show servers state\n", "\n\n");
  if (!answer.ends_with("\n\n"))
    return std::nullopt;
  std::string addresses;
  std::istringstream lines(answer);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);  // "4 primary 2 node1 198.18.0.12 2 0 ..."
    std::string skipped;
    std::string address;
    unsigned state = 0;
    fields >> skipped >> skipped >> skipped >> skipped >> address >> skipped >> state;
    if (fields && (state & kInMaintenance) == 0)
      addresses += address + "\n";
  }
  return addresses;
}

}  // namespace fluxpg::harness
