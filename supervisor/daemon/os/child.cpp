#include "supervisor/daemon/os/child.hpp"

#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <cstring>

#include "base/descriptor.hpp"
#include "base/text.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kLookEvery = milliseconds(100);

std::vector<char*> pointers(const std::vector<std::string>& words) {
  std::vector<char*> result;
  for (const std::string& word : words)
    result.push_back(const_cast<char*>(word.c_str()));
  result.push_back(nullptr);
  return result;
}

int spawn(const Child& child, pid_t& pid) {
  std::vector<std::string> environment = child.environment;
  environment.insert(
      environment.end(),
      {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "ETCDCTL_API=3"});
  const std::vector<char*> arguments = pointers(child.command);
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  ::posix_spawn_file_actions_addopen(&files, 0, "/dev/null", O_RDONLY, 0);
  ::posix_spawn_file_actions_addopen(&files, 1, child.output.c_str(), O_WRONLY | O_CREAT | O_APPEND,
                                     0600);
  ::posix_spawn_file_actions_adddup2(&files, 1, 2);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  sigset_t none;
  ::sigemptyset(&none);
  ::posix_spawnattr_setsigmask(&attributes, &none);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
  const int error = ::posix_spawnp(&pid, arguments.front(), &files, &attributes, arguments.data(),
                                   pointers(environment).data());
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  return error;
}

// A killed process that waits for a frozen file system ends only when that thaws.
void reap(const Context& context, pid_t pid) {
  if (::waitpid(pid, nullptr, WNOHANG) == 0)
    context.later(seconds(1), [&context, pid] { reap(context, pid); });
}

void look(const Context& context, pid_t pid, const std::string& what, TimePoint give_up,
          const std::function<void(Done)>& done) {
  int status = 0;
  if (::waitpid(pid, &status, WNOHANG) == pid) {
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0)
      return done({});
    const std::string how = WIFEXITED(status) ? "exit code " + std::to_string(WEXITSTATUS(status))
                                              : "signal " + std::to_string(WTERMSIG(status));
    return done(unexpected("`" + what + "` ended with " + how + "."));
  }
  if (context.now().boot >= give_up) {
    ::kill(-pid, SIGKILL);  // with the programs that it has started
    reap(context, pid);
    return done(unexpected("`" + what + "` was not done in time."));
  }
  context.later(kLookEvery,
                [&context, pid, what, give_up, done] { look(context, pid, what, give_up, done); });
}

}  // namespace

void run_child(const Context& context, const Child& child, std::function<void(Done)> done) {
  pid_t pid = 0;
  const int error = spawn(child, pid);
  const TimePoint give_up = context.now().boot + child.deadline;
  context.later(kLookEvery, [&context, error, pid, what = joined(child.command, " "), give_up,
                             done = std::move(done)] {
    if (error != 0)
      return done(unexpected("`" + what + "` cannot be started: " + std::strerror(error) + "."));
    look(context, pid, what, give_up, done);
  });
}

void ask_child(const Context& context, Child child,
               std::function<void(const Done&, const std::string& output)> done) {
  const auto memory = std::make_shared<Descriptor>(::memfd_create("output", MFD_CLOEXEC));
  child.output = "/proc/self/fd/" + std::to_string(memory->get());
  run_child(context, child, [memory, path = child.output, done = std::move(done)](const Done& end) {
    done(end, read_file(path).value_or(""));
  });
}

}  // namespace fluxpg::daemon
