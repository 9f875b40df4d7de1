#include "simulation/harness/containers/command.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <sstream>

#include "simulation/harness/containers/failure.hpp"

namespace fluxpg::harness {

namespace {

using Clock = std::chrono::steady_clock;

struct Pipe {
  Pipe() {
    if (::pipe2(ends.data(), O_CLOEXEC) != 0)
      throw Failure{kExitUnavailable, "no pipe: too many open files"};
  }
  ~Pipe() { close_end(0), close_end(1); }
  Pipe(const Pipe&) = delete;
  Pipe& operator=(const Pipe&) = delete;
  void close_end(std::size_t end) {
    if (ends.at(end) >= 0)
      ::close(ends.at(end));
    ends.at(end) = -1;
  }
  std::array<int, 2> ends{-1, -1};
};

// Starts the program in a process group of its own. Otherwise Ctrl-C in the terminal would also
// stop Docker commands that the harness needs for cleaning up.
int spawn(const Words& words, const Pipe& out, const Pipe& err, pid_t& pid) {
  std::vector<char*> arguments;
  for (const std::string& word : words)
    arguments.push_back(const_cast<char*>(word.c_str()));
  arguments.push_back(nullptr);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_adddup2(&files, out.ends[1], 1);
  ::posix_spawn_file_actions_adddup2(&files, err.ends[1], 2);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t none;
  ::sigemptyset(&none);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setpgroup(&attributes, 0);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
  const int error =
      ::posix_spawnp(&pid, arguments.front(), &files, &attributes, arguments.data(), environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  return error;
}

// False at the end of the stream.
bool read_some(int descriptor, std::string& into) {
  std::array<char, 8192> buffer{};
  const ssize_t count = ::read(descriptor, buffer.data(), buffer.size());
  if (count > 0)
    into.append(buffer.data(), static_cast<std::size_t>(count));
  return count > 0;
}

// False if the deadline has passed.
bool read_both(Pipe& out, Pipe& err, Output& into, Clock::time_point end) {
  while (out.ends[0] >= 0 || err.ends[0] >= 0) {
    const auto left =
        std::chrono::duration_cast<std::chrono::milliseconds>(end - Clock::now()).count();
    if (left <= 0)
      return false;
    std::array<pollfd, 2> waits{pollfd{out.ends[0], POLLIN, 0}, pollfd{err.ends[0], POLLIN, 0}};
    if (::poll(waits.data(), waits.size(), static_cast<int>(left)) <= 0)
      continue;
    if (waits[0].revents != 0 && !read_some(out.ends[0], into.out))
      out.close_end(0);
    if (waits[1].revents != 0 && !read_some(err.ends[0], into.err))
      err.close_end(0);
  }
  return true;
}

}  // namespace

Output run(const Words& words, Duration deadline) {
  const auto end = Clock::now() + deadline;
  Pipe out;
  Pipe err;
  Output output;
  pid_t pid = 0;
  if (spawn(words, out, err, pid) != 0)
    return {127, "", words.front() + " is not installed"};
  out.close_end(1), err.close_end(1);
  const bool in_time = read_both(out, err, output, end);
  if (!in_time)
    ::kill(-pid, SIGKILL);
  int status = 0;
  ::waitpid(pid, &status, 0);
  output.exit_code = !in_time            ? 124
                     : WIFEXITED(status) ? WEXITSTATUS(status)
                                         : 128 + WTERMSIG(status);
  return output;
}

std::string must_run(const Words& words, Duration deadline) {
  Output output = run(words, deadline);
  if (!output.ok()) {
    std::string line;
    for (std::size_t i = 0; i < std::min<std::size_t>(words.size(), 4); ++i)
      line += (line.empty() ? "" : " ") + words[i];
    const auto said = lines_of(output.err);
    throw Failure{kExitUnavailable, "`" + line + "` ended with exit code " +
                                        std::to_string(output.exit_code) +
                                        (said.empty() ? "" : ": " + said.back())};
  }
  while (!output.out.empty() && output.out.back() == '\n')
    output.out.pop_back();
  return output.out;
}

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream in(text);
  for (std::string line; std::getline(in, line);) {
    if (!line.empty())
      lines.push_back(line);
  }
  return lines;
}

}  // namespace fluxpg::harness
