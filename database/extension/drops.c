// Notes when a table or a database is dropped or truncated, for `fluxpgctl backup list --drops`.
//
// A transaction collects its notes, and appends them to a file when it commits. Each line has the
// microseconds since 1970, the command, the database and the table, each with a zero byte after it.
// fluxpg/backup/drops.py reads the file.
//
// The file's folder exists only on a node with backups. A note that cannot be written is lost, and
// the statement goes on.
#include <postgres.h>

#include <fcntl.h>
#include <fluxpg/contract.h>
#include <sys/stat.h>
#include <unistd.h>

#include "catalog/pg_class.h"
#include "catalog/pg_database.h"
#include "commands/dbcommands.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/timestamp.h"

#include "database/extension/common/connection.h"
#include "database/extension/common/hooks.h"
#include "database/extension/parts.h"

#define LARGEST_FILE (8 << 20)

typedef struct {
  SubTransactionId by;
  StringInfoData line;
} Drop;

// Of this transaction, in the order in which they happened.
static List* drops;

static void note(const char* command, const char* database, const char* table) {
  const int64 epochs_apart = (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY;
  const MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
  Drop* drop = palloc(sizeof(Drop));
  drop->by = GetCurrentSubTransactionId();
  initStringInfo(&drop->line);
  put_text(&drop->line, psprintf(INT64_FORMAT, GetCurrentTimestamp() + epochs_apart));
  put_text(&drop->line, command);
  put_text(&drop->line, database);
  put_text(&drop->line, table);
  appendStringInfoChar(&drop->line, '\n');
  drops = lappend(drops, drop);
  MemoryContextSwitchTo(before);
}

static bool may_be_in_backup(Relation table) {
  const FormData_pg_class* row = table->rd_rel;
  // A rewrite drops a helper table, which has the old files and so counts as old.
  const bool is_plain = row->relkind == RELKIND_RELATION && !OidIsValid(row->relrewrite);
  const bool has_rows = is_plain || row->relkind == RELKIND_PARTITIONED_TABLE;
  const bool is_new = table->rd_createSubid != InvalidSubTransactionId;
  return has_rows && !is_new && row->relpersistence == RELPERSISTENCE_PERMANENT;
}

static void note_table(const char* command, Oid id) {
  Relation table = RelationIdGetRelation(id);
  if (table == NULL)
    return;
  if (may_be_in_backup(table)) {
    const char* schema = get_namespace_name(RelationGetNamespace(table));
    const char* name = quote_qualified_identifier(schema, RelationGetRelationName(table));
    note(command, get_database_name(MyDatabaseId), name);
  }
  RelationClose(table);
}

static void access_object(ObjectAccessType access, Oid catalog, Oid object, int column) {
  if (access == OAT_TRUNCATE)
    note_table("TRUNCATE", object);
  else if (access == OAT_DROP && catalog == RelationRelationId && column == 0)
    note_table("DROP TABLE", object);
  else if (access == OAT_DROP && catalog == DatabaseRelationId)
    note("DROP DATABASE", get_database_name(object), "");
}

// A subtransaction has a higher id than all that began before it.
static void follow_subtransaction(SubXactEvent event, SubTransactionId id, SubTransactionId parent,
                                  void* unused) {
  if (event != SUBXACT_EVENT_ABORT_SUB)
    return;
  while (drops != NIL && ((Drop*)llast(drops))->by >= id)
    drops = list_delete_last(drops);
}

// Raises no error, because the transaction has committed.
static void write_notes(void) {
  const int file = open(FLUXPG_NOTED_DROPS, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0)
    return;
  struct stat state;
  if (fstat(file, &state) == 0 && state.st_size < LARGEST_FILE) {
    foreach_ptr (Drop, drop, drops) {
      if (write(file, drop->line.data, drop->line.len) != drop->line.len)
        break;
    }
  }
  close(file);
}

static void follow_transaction(XactEvent event, void* unused) {
  if (drops == NIL || is_before_commit(event))
    return;
  if (event != XACT_EVENT_ABORT)
    write_notes();
  drops = NIL;
}

void drops_start_server(void) {
  RegisterXactCallback(follow_transaction, NULL);
  RegisterSubXactCallback(follow_subtransaction, NULL);
  add_hooks((Hooks){.access_object = access_object});
}
