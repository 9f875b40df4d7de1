// Notes when a table or a database is dropped or truncated, for `fluxpgctl backup list --drops`. fluxpg/backup/drops.py reads the file.
//
// Its folder exists only on a node with backups. A note that cannot be written is lost, and the statement goes on.
#include "module.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "catalog/pg_class.h"
#include "catalog/pg_database.h"
#include "commands/dbcommands.h"
#include "lib/stringinfo.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/timestamp.h"

#define NOTED FLUXPG_NOTED_DROPS
#define LARGEST_FILE (8 << 20)

typedef struct {
  SubTransactionId by;
  StringInfoData line;
} Drop;
static List* drops;  // of this transaction

static void note(const char* what, const char* database, const char* name) {
  const MemoryContext before = MemoryContextSwitchTo(TopTransactionContext);
  const int64 now = GetCurrentTimestamp() + (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY;
  Drop* drop = palloc(sizeof(Drop));
  drop->by = GetCurrentSubTransactionId();
  initStringInfo(&drop->line);
  appendStringInfo(&drop->line, INT64_FORMAT "%c%s%c%s%c%s%c\n", now, 0, what, 0, database, 0, name, 0);
  drops = lappend(drops, drop);
  MemoryContextSwitchTo(before);
}

// A table that this transaction has made is in no backup. A rewrite drops a helper table, which has the old files and so counts as old.
static void note_table(const char* what, Oid id) {
  const Relation table = RelationIdGetRelation(id);
  if (table == NULL) return;
  const Form_pg_class row = table->rd_rel;
  const bool has_rows = (row->relkind == RELKIND_RELATION && !OidIsValid(row->relrewrite)) || row->relkind == RELKIND_PARTITIONED_TABLE;
  if (has_rows && row->relpersistence == RELPERSISTENCE_PERMANENT && table->rd_createSubid == InvalidSubTransactionId)
    note(what, get_database_name(MyDatabaseId), quote_qualified_identifier(get_namespace_name(row->relnamespace), NameStr(row->relname)));
  RelationClose(table);
}

void drops_access_object(ObjectAccessType access, Oid catalog, Oid object, int part) {
  if (access == OAT_DROP && catalog == DatabaseRelationId) note("DROP DATABASE", get_database_name(object), "");
  if (access == OAT_DROP && catalog == RelationRelationId && part == 0) note_table("DROP TABLE", object);
  if (access == OAT_TRUNCATE) note_table("TRUNCATE", object);
}

void drops_follow_subtransaction(SubXactEvent event, SubTransactionId id, SubTransactionId parent, void* unused) {
  while (event == SUBXACT_EVENT_ABORT_SUB && drops != NIL && ((Drop*)llast(drops))->by >= id) drops = list_delete_last(drops);
}

void drops_follow_transaction(XactEvent event) {
  if (drops == NIL || event == XACT_EVENT_PRE_COMMIT || event == XACT_EVENT_PRE_PREPARE) return;
  const int file = event == XACT_EVENT_ABORT ? -1 : open(NOTED, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  struct stat state;
  if (file >= 0 && fstat(file, &state) == 0 && state.st_size < LARGEST_FILE) {
    for (int i = 0; i < list_length(drops); i++) {
      const StringInfo line = &((Drop*)list_nth(drops, i))->line;
      if (write(file, line->data, line->len) != line->len) break;
    }
  }
  if (file >= 0) close(file);
  drops = NIL;
}
