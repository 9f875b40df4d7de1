// Copies the messages of the server's own processes into a file that no session writes to. fluxpgd judges a database by that file.
//
// The ordinary log is no evidence: any client can put text into it. A session, an autovacuum worker and a background worker may all run a
// client's code, so none of them is heard here.
#include "module.h"

#include <fcntl.h>
#include <unistd.h>

#include "lib/stringinfo.h"
#include "miscadmin.h"

#define TESTIMONY "/var/run/postgresql/testimony.jsonl"  // see supervisor/daemon/health/symptom.hpp
#define LARGEST_TESTIMONY (1 << 20)
#define LONGEST_TEXT 1000

// NULL: this process is not heard. A new session has no type yet while it reads the client's first packet.
static const char* kind_of_process(void) {
  if (!IsUnderPostmaster) return IsPostmasterEnvironment ? "postmaster" : "single-user";
  if (MyBackendType == B_STARTUP) return "startup";
  if (MyBackendType == B_WAL_RECEIVER) return "walreceiver";
  return MyBackendType == B_CHECKPOINTER ? "checkpointer" : NULL;
}

// In ASCII, because a message may quote a damaged file.
static void append_field(StringInfo line, const char* name, const char* text) {
  appendStringInfo(line, ",\"%s\":\"", name);
  for (int i = 0; text != NULL && text[i] != '\0' && i < LONGEST_TEXT; i++) {
    if (text[i] == '"' || text[i] == '\\') appendStringInfoChar(line, '\\');
    appendStringInfoChar(line, text[i] >= ' ' && text[i] <= '~' ? text[i] : ' ');
  }
  appendStringInfoChar(line, '"');
}

// The detail and the context are left out, because they may quote a client's statement.
static void testify(ErrorData* error) {
  const char* process = kind_of_process();
  if (process == NULL || error->elevel < LOG) return;
  const int saved = errno;
  StringInfoData line;
  initStringInfo(&line);
  appendStringInfo(&line, "{\"postmaster\":%d", (int)(IsUnderPostmaster ? PostmasterPid : getpid()));
  append_field(&line, "process", process);
  append_field(&line, "severity", error->elevel == PANIC ? "PANIC" : error->elevel == FATAL ? "FATAL" : "LOG");
  append_field(&line, "state", unpack_sql_state(error->sqlerrcode));
  append_field(&line, "message", error->message);
  append_field(&line, "hint", error->hint);
  appendStringInfoString(&line, "}\n");
  const int file = open(TESTIMONY, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (file >= 0 && (lseek(file, 0, SEEK_END) < LARGEST_TESTIMONY || ftruncate(file, 0) == 0)) (void)!write(file, line.data, line.len);
  if (file >= 0) close(file);
  pfree(line.data);
  errno = saved;
}

void testimony_load(void) { emit_log_hook = testify; }
