// Deletes dumps. Makes, copies and verifies them with the program in
// database/tools/fluxpg/backup/dumps.
#pragma once

#include "supervisor/daemon/os/background_task.hpp"
#include "supervisor/daemon/os/files.hpp"

namespace fluxpg::daemon {

class DumpTasks {
 public:
  // All goes through one `queue`, so a task finds the room of the dumps that were deleted before.
  DumpTasks(const Context& context, BackgroundQueue& queue) : context_(context), queue_(queue) {}

  void handle(const supervisor::LimitDumps& limits);
  void handle(const supervisor::RunDumpTask& task);
  void handle(const supervisor::DeleteDumps& order);

 private:
  void write_limits(const std::function<void(const Done&)>& then);
  void run(const supervisor::RunDumpTask& task);

  const Context& context_;
  BackgroundQueue& queue_;
  supervisor::LimitDumps limits_;
  bool are_written_ = false;
};

}  // namespace fluxpg::daemon
