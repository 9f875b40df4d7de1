#include "supervisor/daemon/performers/disk/dump_tasks.hpp"

#include <fluxpg/contract.h>

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "supervisor/daemon/os/child.hpp"
#include "supervisor/daemon/os/json.hpp"
#include "supervisor/daemon/os/plain_text.hpp"
#include "supervisor/daemon/os/volume/dump_files.hpp"

namespace fluxpg::daemon {

namespace {

constexpr Duration kDumpDeadline = std::chrono::hours(12);
constexpr std::size_t kMostDumpError = 500;

std::string limits_text(const supervisor::LimitDumps& limits, const Settings& s) {
  const nlohmann::json settings{{"app", s.app},
                                {"port", std::to_string(s.ports.postgres)},
                                {"database", s.database.empty() ? s.user : s.database},
                                {"on_flux", s.nodes.empty()}};
  return ascii_json(nlohmann::json{{"is_on", limits.is_on},
                                   {"room", limits.room},
                                   {"spare", limits.spare},
                                   {"expendable", limits.expendable},
                                   {"replaceable", limits.replaceable},
                                   {"settings", settings}});
}

}  // namespace

void DumpTasks::handle(const supervisor::LimitDumps& limits) {
  if (are_written_ && limits == limits_)
    return;
  limits_ = limits;
  write_limits([](const Done&) {});
}

void DumpTasks::handle(const supervisor::DeleteDumps& order) {
  queue_.run([data = context_.settings.postgres_data_dir,
              dumps = order.dumps] { return delete_dumps(data, dumps); },
             [this, why = order.why](std::uint64_t freed) {
               if (freed != 0 && why == supervisor::DeleteDumps::Why::kInTheWay)
                 context_.log.write(Level::kWarning,
                                    "Dumps were deleted to free space. The last good one stays.");
             });
}

void DumpTasks::write_limits(const std::function<void(const Done&)>& then) {
  queue_.run(
      [text = limits_text(limits_, context_.settings)] {
        return write_atomically(FLUXPG_DUMPS_PERMIT, text, 0644);
      },
      [this, then](const Done& written) {
        are_written_ = written.has_value();
        then(written);
      });
}

// With older limits, the program might delete a dump that must stay.
void DumpTasks::handle(const supervisor::RunDumpTask& task) {
  write_limits([this, task](const Done& written) {
    if (!written)
      return context_.feed(supervisor::DumpTaskEnded{written.error()});
    run(task);
  });
}

void DumpTasks::run(const supervisor::RunDumpTask& task) {
  std::vector<std::string> command{"backup",
                                   name_of(task.kind, {"make-dump", "copy-dump", "verify-dump"})};
  if (task.kind != supervisor::RunDumpTask::Kind::kMake)
    command.push_back(std::to_string(task.dump));
  ask_child(context_, {command, kDumpDeadline},
            [this](const Done& done, const std::string& output) {
              const std::vector<std::string> lines = words_of(output, "\n");
              std::string said = lines.empty() ? "" : plain_text(lines.back(), kMostDumpError);
              if (!done && said.empty())
                said = done.error();
              context_.log.write(done ? Level::kInfo : Level::kWarning,
                                 done ? said : "The work on a dump has failed: " + said);
              context_.feed(supervisor::DumpTaskEnded{done ? std::nullopt : std::optional(said)});
            });
}

}  // namespace fluxpg::daemon
