// Runs a call that may hang, such as fsync, on a thread of its own.
#pragma once

#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <system_error>
#include <thread>

#include "base/check.hpp"
#include "supervisor/daemon/os/context.hpp"

namespace fluxpg::daemon {

class BackgroundTask {
 public:
  explicit BackgroundTask(Timers& timers) : timers_(timers) { CHECK(bell_->fd >= 0); }
  ~BackgroundTask() { timers_.forget(bell_->fd); }
  BackgroundTask(const BackgroundTask&) = delete;
  BackgroundTask& operator=(const BackgroundTask&) = delete;

  // `work` may outlive the daemon's objects, so it must own all that it uses. `done` gets its
  // result on the daemon's thread.
  // Returns false, and does nothing, if the last call has not ended or the machine allows no
  // further thread.
  template <class Work, class OnDone>
  bool run(Work work, OnDone done) {
    if (busy_)
      return false;
    const auto result = std::make_shared<decltype(work())>();
    if (!start([work = std::move(work), result] { *result = work(); }))
      return false;
    busy_ = true;
    await([done = std::move(done), result] { done(*result); });
    return true;
  }

 private:
  struct Bell {
    ~Bell() { ::close(fd); }
    int fd = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    std::atomic<bool> rung = false;  // publishes the result to the daemon's thread
  };

  bool start(std::function<void()> work) {
    try {
      std::thread([work = std::move(work), bell = bell_] {
        work();
        bell->rung = true;
        ::eventfd_write(bell->fd, 1);
      }).detach();
      return true;
    } catch (const std::system_error&) {
      return false;
    }
  }

  void await(const std::function<void()>& done) {
    timers_.when_ready(bell_->fd, POLLIN, [this, done] {
      eventfd_t count = 0;
      if (::eventfd_read(bell_->fd, &count) != 0 || !bell_->rung.exchange(false))
        return await(done);
      busy_ = false;
      done();
    });
  }

  Timers& timers_;
  std::shared_ptr<Bell> bell_ = std::make_shared<Bell>();
  bool busy_ = false;
};

// Runs such calls one after the other, in the order in which they were given.
class BackgroundQueue {
 public:
  explicit BackgroundQueue(const Context& context) : context_(context), task_(context.timers) {}

  template <class Work, class OnDone>
  void run(const Work& work, const OnDone& done) {
    const auto ended = [this, done](const auto& result) {
      waiting_.pop_front();
      if (!waiting_.empty())
        begin_first();
      done(result);
    };
    waiting_.push_back([this, work, ended] { return task_.run(work, ended); });
    if (waiting_.size() == 1)
      begin_first();
  }

  template <class Work>
  void run(const Work& work) {
    const auto with_result = [work] {
      work();
      return true;
    };
    run(with_result, [](bool) {});
  }

 private:
  void begin_first() {
    if (!waiting_.front()())
      context_.later(seconds(1), [this] { begin_first(); });
  }

  const Context& context_;
  BackgroundTask task_;
  std::deque<std::function<bool()>> waiting_;  // the first one runs
};

}  // namespace fluxpg::daemon
