// Takes the pool's deliveries out of the stream of a client's messages. database/messages.h
// describes both kinds.
//
// Unlike a handover, a delivery comes in the middle of a transaction or a pipeline, and must not
// disturb it.
#include <postgres.h>

#include <dlfcn.h>
#include <openssl/ssl.h>

#include "commands/prepare.h"
#include "libpq/libpq.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "tcop/tcopprot.h"
#include "utils/memutils.h"

#include "database/extension/pool/deliveries.h"
#include "database/extension/pool/reports.h"

// Returns the message's type.
static int read_message(StringInfo body) {
  pq_startmsgread();
  const int type = pq_getbyte();
  if (type == EOF || pq_getmessage(body, PQ_LARGE_MESSAGE_LIMIT) != 0)
    ereport(FATAL, errcode(ERRCODE_CONNECTION_FAILURE), errmsg("connection to the pool lost"));
  return type;
}

// ---- Unasked ----

bool announces_delivery(void) {
  return debug_query_string != NULL && strcmp(debug_query_string, DELIVERY_TEXT) == 0;
}

// A client can send both messages, too, and made-up columns could crash the server. But it does not
// know the pool's id.
StringInfo read_delivery(uint32 pool) {
  StringInfo message = makeStringInfo();
  const bool has_id = read_message(message) == PqMsg_CopyData && message->len >= 4;
  if (!has_id || pq_getmsgint(message, 4) != pool)
    ereport(FATAL, errcode(ERRCODE_PROTOCOL_VIOLATION),
            errmsg("only the pool can deliver prepared statements"));
  DropPreparedStatement(DELIVERY_NAME, false);
  return message;
}

// ---- Asked for ----
//
// The client may have sent more messages, which then lie before the pool's answer. They are read
// and put back. For that, a Port has a buffer that PostgreSQL reads before the socket.

// Appends all that has left the socket but has not been read.
static void take_unread(StringInfo to) {
  const int buffered = (int)pq_buffer_remaining_data();
  enlargeStringInfo(to, buffered);
  pq_startmsgread();
  pq_getbytes(to->data + to->len, buffered);
  pq_endmsgread();
  to->len += buffered;

  Port* port = MyProcPort;
  if (port->raw_buf_remaining > 0)
    appendBinaryStringInfo(to, port->raw_buf + port->raw_buf_consumed,
                           (int)port->raw_buf_remaining);
}

static bool has_put_back;

static void put_back(StringInfo messages) {
  Port* port = MyProcPort;
  take_unread(messages);
  if (port->raw_buf != NULL)
    pfree(port->raw_buf);
  port->raw_buf = MemoryContextAlloc(TopMemoryContext, messages->len);
  memcpy(port->raw_buf, messages->data, messages->len);
  port->raw_buf_consumed = 0;
  port->raw_buf_remaining = messages->len;
  has_put_back = true;
}

// With TLS, PostgreSQL would give that buffer to OpenSSL, as if its bytes were encrypted. The
// module is loaded ahead of that library, and so can empty the buffer first.
PGDLLEXPORT int SSL_read(SSL* connection, void* bytes, int size) {
  static int (*of_library)(SSL*, void*, int);
  if (has_put_back && connection == MyProcPort->ssl && MyProcPort->raw_buf_remaining > 0)
    return (int)secure_raw_read(MyProcPort, bytes, size);
  if (of_library == NULL)
    of_library = dlsym(RTLD_NEXT, "SSL_read");
  return of_library(connection, bytes, size);
}

StringInfo ask_for_statements(const char* key) {
  Assert(!pq_is_reading_msg());
  report(REPORT_NEED, key, NULL);
  pq_flush();

  StringInfo of_client = makeStringInfo();
  StringInfo message = makeStringInfo();
  int type;
  while ((type = read_message(message)) != MESSAGE_STATEMENTS) {
    pq_sendbyte(of_client, type);
    pq_sendint32(of_client, message->len + 4);
    appendBinaryStringInfo(of_client, message->data, message->len);
  }
  put_back(of_client);
  return message;
}
