// Copies the messages of the server's own processes into a file that no session writes to.
//
// fluxpgd and Patroni judge a database by that file: see
// supervisor/daemon/probes/diagnosis/symptom.hpp. It has one JSON object on each line.
//
// The ordinary log is no evidence, because any client can put text into it. A session, an
// autovacuum worker and a background worker may all run a client's code, so none of them is heard
// here. The detail and the context of a message are left out, because they may quote a statement.
#include <postgres.h>

#include <dlfcn.h>
#include <fcntl.h>
#include <fluxpg/contract.h>
#include <unistd.h>

#include "miscadmin.h"
#include "utils/guc_tables.h"

#include "database/extension/parts.h"

#define LARGEST_FILE (1 << 20)
#define LONGEST_TEXT 1000

// It lies on the stack, because the error may be that there is no memory.
typedef struct {
  int size;
  // Two texts in which each character is escaped, and the short fields.
  char text[2 * 2 * LONGEST_TEXT + 200];
} Line;

static int level_of_log = WARNING;    // the user's log_min_messages
static emit_log_hook_type next_hook;  // set once the extensions have theirs

// Returns NULL if this process is not heard.
static const char* kind_of_process(void) {
  // A server without a postmaster runs statements after its recovery.
  if (!IsPostmasterEnvironment)
    return IsNormalProcessingMode() ? NULL : "single-user";
  // A new child has not yet noted that it is one.
  if (!IsUnderPostmaster)
    return getpid() == PostmasterPid ? "postmaster" : NULL;
  switch (MyBackendType) {
    case B_STARTUP:
      return "startup";
    case B_WAL_RECEIVER:
      return "walreceiver";
    case B_CHECKPOINTER:
      return "checkpointer";
    default:
      return NULL;
  }
}

// An extension may let its client choose the name of a worker, which the postmaster quotes.
static bool names_worker(const ErrorData* error) {
  return error->message != NULL && strstr(error->message, "background worker \"") != NULL;
}

static const char* severity_of(const ErrorData* error) {
  switch (error->elevel) {
    case PANIC:
      return "PANIC";
    case FATAL:
      return "FATAL";
    default:
      return "LOG";
  }
}

// Writes only ASCII, because a message may quote a damaged file.
static void append_field(Line* line, const char* name, const char* text) {
  line->size += sprintf(line->text + line->size, ",\"%s\":\"", name);
  for (int i = 0; text != NULL && i < LONGEST_TEXT && text[i] != '\0'; i++) {
    if (text[i] == '"' || text[i] == '\\')
      line->text[line->size++] = '\\';
    const bool is_printable = text[i] >= ' ' && text[i] <= '~';
    line->text[line->size++] = (char)(is_printable ? text[i] : ' ');
  }
  line->text[line->size++] = '"';
  Assert(line->size < (int)sizeof(line->text));
}

// A file that has grown too large begins again.
static void append_to_file(const Line* line) {
  const int file = open(FLUXPG_SERVER_MESSAGES, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0)
    return;
  if (lseek(file, 0, SEEK_END) < LARGEST_FILE || ftruncate(file, 0) == 0)
    (void)!write(file, line->text, line->size);
  close(file);
}

static void copy_message(const ErrorData* error) {
  const char* process = kind_of_process();
  if (process == NULL || error->elevel < LOG || names_worker(error))
    return;
  const int saved_errno = errno;
  const int postmaster = IsUnderPostmaster ? PostmasterPid : getpid();
  Line line;
  line.size = sprintf(line.text, "{\"postmaster\":%d", postmaster);
  append_field(&line, "process", process);
  append_field(&line, "severity", severity_of(error));
  append_field(&line, "state", unpack_sql_state(error->sqlerrcode));
  append_field(&line, "message", error->message);
  append_field(&line, "hint", error->hint);
  line.size += sprintf(line.text + line.size, "}\n");
  append_to_file(&line);
  errno = saved_errno;
}

static void hear(ErrorData* error) {
  copy_message(error);
  const bool is_unwanted = level_of_log > ERROR && error->elevel < level_of_log;
  if (is_unwanted)
    error->output_to_server = false;
  else if (next_hook != NULL)
    next_hook(error);
}

// Extensions chain their hooks to this one. Once hear() is ahead of them, it must do nothing.
static void hear_before_start(ErrorData* error) {
  if (next_hook == NULL)
    hear(error);
}

// No hook gets a message that log_min_messages leaves out. So PostgreSQL is told ERROR at most,
// which still includes LOG, and hear() keeps the rest from the log.
static void limit_level(int level, void* unused) {
  log_min_messages = Min(level, ERROR);
}

void process_log_load(void) {
  emit_log_hook = hear_before_start;
  // The table is found by its name. Otherwise the linker would refuse a PostgreSQL without it,
  // before the module can say why.
  struct config_enum* setting = dlsym(RTLD_DEFAULT, "ConfigureNamesEnum");
  for (; setting != NULL && setting->gen.name != NULL; setting++) {
    if (setting->variable != &log_min_messages)
      continue;
    setting->variable = &level_of_log;
    setting->assign_hook = limit_level;
  }
}

// Goes before the hooks of extensions, which need not pass a message on.
void process_log_start_server(void) {
  next_hook = emit_log_hook;
  emit_log_hook = hear;
}
