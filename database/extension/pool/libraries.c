// Lists the libraries of this session.
//
// PostgreSQL loads a library when any of its functions is first needed, and never unloads it. No
// hook tells of that. But it keeps a list for its parallel workers, which only grows.
#include <postgres.h>

#include <dlfcn.h>

#include "fmgr.h"
#include "utils/guc_tables.h"
#include "utils/memutils.h"

#include "database/extension/pool/libraries.h"

// The size of PostgreSQL's list when the session began, and when the lists below were made.
static size_t inherited_size;
static size_t listed_size;

static MemoryContext memory;
static List* own;
static List* with_settings;

size_t libraries_version(void) {
  return EstimateLibraryStateSpace();
}

void libraries_begin_session(void) {
  inherited_size = libraries_version();
  listed_size = inherited_size;
}

// The list has one path after the other, each with its zero byte, and ends with an empty one.
static List* read_own(size_t size) {
  char* paths = palloc(size);
  SerializeLibraryState(size, paths);
  List* found = NIL;
  for (char* path = paths + inherited_size - 1; *path != '\0'; path += strlen(path) + 1)
    found = lappend(found, path);
  return found;
}

// The description of a setting is a text in the library that has defined it. Returns NULL if that
// is none of the session's own.
static char* library_of(const struct config_generic* setting) {
  Dl_info place;
  if (setting->group != CUSTOM_OPTIONS || dladdr(setting->short_desc, &place) == 0)
    return NULL;
  foreach_ptr (char, path, own) {
    if (strcmp(path, place.dli_fname) == 0)
      return path;
  }
  return NULL;
}

// PostgreSQL sorts the settings by name.
static List* find_with_settings(void) {
  List* found = NIL;
  int count;
  struct config_generic** all = get_guc_variables(&count);
  for (int i = 0; i < count; i++) {
    char* path = library_of(all[i]);
    if (path != NULL)
      found = list_append_unique_ptr(found, path);
  }
  return found;
}

static void update_lists(void) {
  const size_t size = libraries_version();
  Assert(size >= listed_size);
  if (size == listed_size)
    return;
  if (memory == NULL)
    memory = AllocSetContextCreate(TopMemoryContext, "fluxpg libraries", ALLOCSET_SMALL_SIZES);
  MemoryContextReset(memory);
  const MemoryContext before = MemoryContextSwitchTo(memory);
  own = read_own(size);
  with_settings = find_with_settings();
  listed_size = size;
  MemoryContextSwitchTo(before);
}

List* own_libraries(void) {
  update_lists();
  return own;
}

List* libraries_with_settings(void) {
  update_lists();
  return with_settings;
}
