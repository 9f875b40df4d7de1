#include "supervisor/daemon/clients/haproxy_socket.hpp"

#include <sys/socket.h>
#include <sys/un.h>

#include <cerrno>
#include <cstring>
#include <memory>

#include "base/descriptor.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kAnswerPeriod = milliseconds(10);
constexpr Duration kAnswerDeadline = seconds(2);
constexpr std::size_t kMaxHaproxyAnswer = 256 * 1024;

struct Question {
  const Context& context;
  std::function<void(SocketAnswer)> done;
  TimePoint deadline = context.now().boot + kAnswerDeadline;
  Descriptor fd{};
  std::string answer{};
};

// One line always fits into the socket's buffer, so this does not block.
std::string send_command(const std::string& path, const std::string& line, Descriptor& fd) {
  sockaddr_un address{AF_UNIX, {}};
  if (path.size() >= sizeof(address.sun_path))
    return path + " is too long for a socket.";
  std::memcpy(address.sun_path, path.data(), path.size());
  fd = Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const bool sent =
      fd &&
      ::connect(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof(address)) == 0 &&
      ::send(fd.get(), line.data(), line.size(), MSG_NOSIGNAL) == static_cast<ssize_t>(line.size());
  return sent ? "" : path + " cannot be reached: " + std::strerror(errno) + ".";
}

void read_answer(const std::shared_ptr<Question>& question) {
  char buffer[16384];
  while (true) {
    const ssize_t size = ::recv(question->fd.get(), buffer, sizeof(buffer), 0);
    if (size == 0)
      return question->done(std::move(question->answer));  // HAProxy closes after each answer
    if (size < 0)
      break;
    question->answer.append(buffer, static_cast<std::size_t>(size));
    if (question->answer.size() > kMaxHaproxyAnswer)
      return question->done(unexpected(std::string("its answer is too long.")));
  }
  if ((errno != EAGAIN && errno != EINTR) || question->context.now().boot >= question->deadline)
    return question->done(unexpected(std::string("it does not answer on its socket.")));
  question->context.later(kAnswerPeriod, [question] { read_answer(question); });
}

}  // namespace

void ask_socket(const Context& context, const std::string& path, const std::string& command,
                std::function<void(SocketAnswer)> done) {
  const auto question = std::make_shared<Question>(Question{context, std::move(done)});
  const std::string error = send_command(path, command + "\n", question->fd);
  if (!error.empty())
    return question->done(unexpected(error));
  context.later(kAnswerPeriod, [question] { read_answer(question); });
}

AskHaproxy haproxy_socket(const Context& context) {
  return [&context](const std::string& command, std::function<void(SocketAnswer)> done) {
    ask_socket(context, context.settings.haproxy_socket, command, std::move(done));
  };
}

}  // namespace fluxpg::daemon
