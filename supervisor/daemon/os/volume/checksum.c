// PostgreSQL's own checksum of a page: pg_checksum_page().
#include <postgres_fe.h>
#include <storage/checksum.h>
#include <storage/checksum_impl.h>
