// Keeps the clients of a former primary from its tables until it follows its successor.
//
// Patroni restarts a primary that is cut off as a standby. A client that returns to its own port
// has not asked for a standby, and would get old values for as long as the partition lasts.
#include <postgres.h>

#include <fcntl.h>
#include <fluxpg/contract.h>
#include <unistd.h>

#include "access/transam.h"
#include "access/xlog.h"
#include "common/controldata_utils.h"
#include "common/file_perm.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "replication/walreceiver.h"
#include "storage/latch.h"
#include "utils/wait_event.h"

#include "database/extension/common/connection.h"
#include "database/extension/common/hooks.h"
#include "database/extension/leases/former_primary.h"

// After a switchover, it follows within this time.
#define PATIENCE_MS 10000
#define LOOK_EVERY_MS 50

static bool has_stopped_as_primary;

// Once it is false, it stays so. The server is then a primary again, or a standby like any other.
static bool is_without_successor(void) {
  if (!has_stopped_as_primary || !RecoveryInProgress())
    return false;
  SpinLockAcquire(&WalRcv->mutex);
  const bool has_heard_of_primary = WalRcv->latestWalEnd != InvalidXLogRecPtr;
  SpinLockRelease(&WalRcv->mutex);
  return !has_heard_of_primary;
}

static void await_successor(void) {
  for (int waited = 0; is_without_successor(); waited += LOOK_EVERY_MS) {
    if (waited >= PATIENCE_MS)
      ereport(FATAL, errcode(ERRCODE_CANNOT_CONNECT_NOW),
              errmsg("this server may have been replaced as the primary"),
              errdetail("It has stopped, and has not reached another primary since."),
              errhint("Connect to another node. The standbys' port gives values that may be old."));
    WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_EVERY_MS,
              PG_WAIT_EXTENSION);
    ResetLatch(MyLatch);
    CHECK_FOR_INTERRUPTS();
  }
}

// The catalogs stay open, so that anybody can ask what has become of this server.
static void check_tables(const PlannedStmt* plan) {
  foreach_oid (table, plan->relationOids) {
    if (table >= FirstNormalObjectId)
      await_successor();
  }
}

static void check_copy(Utility* utility) {
  if (IsA(utility->statement, CopyStmt))
    await_successor();
  run_utility(utility);
}

// Names the timeline on which this server has stopped as the primary. A successor has a later one.
// No copy of the database takes the files of that folder along.
static char* mark_of(TimeLineID timeline) {
  return psprintf("%s/stopped_as_primary.%u", PG_STAT_TMP_DIR, timeline);
}

void former_primary_start_server(void) {
  bool is_intact;
  ControlFileData* control = get_controlfile(DataDir, &is_intact);
  const bool has_run_as_standby =
      control->state == DB_SHUTDOWNED_IN_RECOVERY || control->state == DB_IN_ARCHIVE_RECOVERY;
  char* mark = mark_of(Max(control->checkPointCopy.ThisTimeLineID, control->minRecoveryPointTLI));
  pfree(control);
  // A clone has the primary's control file.
  const bool is_clone = access(BACKUP_LABEL_FILE, F_OK) == 0;
  has_stopped_as_primary = (!has_run_as_standby && !is_clone) || access(mark, F_OK) == 0;
  // At its next start, the control file will say that it has run as a standby.
  if (has_stopped_as_primary && access(STANDBY_SIGNAL_FILE, F_OK) == 0)
    close(creat(mark, pg_file_create_mode));
  pfree(mark);
}

void former_primary_begin_session(const Port* port) {
  // The clients of the standbys' port come from these addresses, and accept old values.
  if (is_from(port, FLUXPG_FROM_NODES) || is_from(port, FLUXPG_FROM_UNTRUSTED_OF_NODES))
    return;
  if (is_without_successor())
    add_hooks((Hooks){.before_query = check_tables, .around_utility = check_copy});
}
