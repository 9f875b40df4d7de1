/* What cppcheck must know of PostgreSQL's macros. They are no options, because it splits the value of a -D at each semicolon. */
#define PG_VERSION_NUM 170000
#define ERROR 21
#define FATAL 22
#define ereport(level, ...)      \
  do {                           \
    if (level >= ERROR) abort(); \
  } while (0)
#define XL_ROUTINE(...) NULL
#define foreach(cell, list) while ((cell = next(list)))
#define foreach_oid(name, list) for (Oid name; (name = next(list));)
#define foreach_ptr(type, name, list) for (type * name; (name = next(list));)
#define foreach_node(type, name, list) for (type * name; (name = next(list));)
#define FOR_EACH(type, name, list) for (type * name; (name = next(list));)
