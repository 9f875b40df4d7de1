// Ends the queries and sessions that fill the disk, and frees WAL.
#pragma once

#include "supervisor/daemon/clients/sql_session.hpp"
#include "supervisor/daemon/os/interventions.hpp"

namespace fluxpg::daemon {

class FreeingSpace {
 public:
  FreeingSpace(const Context& context, Interventions& done) : context_(context), done_(done) {}

  void handle(const supervisor::EndQuery& end);
  void end_writers();
  void handle(const supervisor::FreeWal& step);

 private:
  void make_checkpoint(bool has_failed);
  void end_step(bool has_failed);

  const Context& context_;
  Interventions& done_;
  SqlSession queries_{context_};
  SqlSession writers_{context_};
  SqlSession wal_{context_};
};

}  // namespace fluxpg::daemon
