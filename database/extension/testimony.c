// Copies the messages of the server's own processes into a file that no session writes to. fluxpgd judges a database by that file.
//
// The ordinary log is no evidence: any client can put text into it. A session, an autovacuum worker and a background worker may all run a
// client's code, so none of them is heard here.
#include "module.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <unistd.h>

#include "miscadmin.h"
#include "utils/guc_tables.h"

#define TESTIMONY FLUXPG_TESTIMONY  // see supervisor/daemon/health/symptom.hpp
#define LARGEST_TESTIMONY (1 << 20)
#define LONGEST_TEXT 1000

// On the stack, because the error may be that there is no memory.
typedef struct {
  int size;
  char text[2 * 2 * LONGEST_TEXT + 200];  // two texts in which each character is escaped, and the short fields
} Line;

static int level_of_log = WARNING;    // the user's log_min_messages
static emit_log_hook_type next_hook;  // set once the extensions have theirs

// NULL: this process is not heard. A new session has no type yet while it reads the client's first packet.
static const char* kind_of_process(void) {
  if (!IsPostmasterEnvironment) return IsNormalProcessingMode() ? NULL : "single-user";  // it runs statements after its recovery
  if (!IsUnderPostmaster) return getpid() == PostmasterPid ? "postmaster" : NULL;        // a new child has not yet noted that it is one
  if (MyBackendType == B_STARTUP) return "startup";
  if (MyBackendType == B_WAL_RECEIVER) return "walreceiver";
  return MyBackendType == B_CHECKPOINTER ? "checkpointer" : NULL;
}

// An extension may let its client choose the name of a worker, which the postmaster quotes.
static bool names_worker(const ErrorData* error) {
  return error->message != NULL && strstr(error->message, "background worker \"") != NULL;
}

// In ASCII, because a message may quote a damaged file.
static void append_field(Line* line, const char* name, const char* text) {
  line->size += sprintf(line->text + line->size, ",\"%s\":\"", name);
  for (int i = 0; text != NULL && i < LONGEST_TEXT && text[i] != '\0'; i++) {
    if (text[i] == '"' || text[i] == '\\') line->text[line->size++] = '\\';
    line->text[line->size++] = text[i] >= ' ' && text[i] <= '~' ? text[i] : ' ';
  }
  line->text[line->size++] = '"';
}

// The detail and the context are left out, because they may quote a client's statement.
static void testify(const ErrorData* error) {
  const char* process = kind_of_process();
  if (process == NULL || error->elevel < LOG || names_worker(error)) return;
  const int saved = errno;
  Line line;
  line.size = sprintf(line.text, "{\"postmaster\":%d", (int)(IsUnderPostmaster ? PostmasterPid : getpid()));
  append_field(&line, "process", process);
  append_field(&line, "severity", error->elevel == PANIC ? "PANIC" : error->elevel == FATAL ? "FATAL" : "LOG");
  append_field(&line, "state", unpack_sql_state(error->sqlerrcode));
  append_field(&line, "message", error->message);
  append_field(&line, "hint", error->hint);
  line.size += sprintf(line.text + line.size, "}\n");
  const int file = open(TESTIMONY, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
  if (file >= 0 && (lseek(file, 0, SEEK_END) < LARGEST_TESTIMONY || ftruncate(file, 0) == 0)) (void)!write(file, line.text, line.size);
  if (file >= 0) close(file);
  errno = saved;
}

static void hear(ErrorData* error) {
  testify(error);
  if (level_of_log > ERROR && error->elevel < level_of_log) {
    error->output_to_server = false;
  } else if (next_hook != NULL) {
    next_hook(error);
  }
}

static void hear_before_start(ErrorData* error) {
  if (next_hook == NULL) hear(error);
}

// No hook gets a message that log_min_messages leaves out. So PostgreSQL is told ERROR at most, which still includes LOG, and hear()
// keeps the rest from the log.
static void limit_level(int level, void* unused) { log_min_messages = Min(level, ERROR); }

void testimony_load(void) {
  emit_log_hook = hear_before_start;
  // By name, because the linker would refuse a PostgreSQL without this table before the module can say why.
  struct config_enum* setting = dlsym(RTLD_DEFAULT, "ConfigureNamesEnum");
  for (; setting != NULL && setting->gen.name != NULL; setting++) {
    if (setting->variable != &log_min_messages) continue;
    setting->variable = &level_of_log;
    setting->assign_hook = limit_level;
  }
}

// Goes before the hooks of extensions, which need not pass a message on.
void testimony_start_server(void) {
  next_hook = emit_log_hook;
  emit_log_hook = hear;
}
