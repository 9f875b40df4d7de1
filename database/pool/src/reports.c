// Takes the module's reports out of a session's answers. messages.h describes them.
//
// A report of an entry comes before the ReadyForQuery that ends its transaction. So a client's
// state is complete whenever its session is quiet.
#include "bouncer.h"

#include "state.h"

static void take_status(PgSocket* server, const char* status) {
  server->session.keeps = true;
  if (strcmp(status, STATUS_CLEAN) == 0)
    server->session.status = SESSION_CLEAN;
  else if (strcmp(status, STATUS_PINNED) == 0)
    server->session.status = SESSION_PINNED;
  else
    server->session.status = SESSION_SPENT;
  if (strcmp(status, STATUS_WORN) == 0)
    server->close_needed = true;
}

// With NULL as its value, the entry is dropped. The client may have left since.
static void take_entry(PgSocket* server, const char* key, const struct MBuf* value) {
  PgSocket* client = server->link;
  if (client == NULL)
    return;
  if (value == NULL)
    state_set(server, key, NULL);
  else
    state_put(server, key, value->data + value->read_pos, mbuf_avail_for_read(value));
  state_set(client, key, state_get(server, key));
}

// The session's last error follows. Only a client that waits for an answer shall see it.
static bool take_end(PgSocket* server) {
  if (!sbuf_flush(&server->sbuf))
    return false;
  const PgSocket* client = server->link;
  const bool client_waits =
      client != NULL && client->session.login != LOGIN_UNANSWERED && !session_is_quiet(server);
  if (client_waits)
    return true;
  disconnect_server(server, false, "the server stops");
  return false;
}

// A packet that is larger than the socket's buffer is collected, and then comes here again.
static bool await_whole_packet(PgSocket* server, const PktHdr* pkt) {
  if (pkt->len <= (unsigned)cf_sbuf_len)
    return false;
  server->packet_cb_state.flag = CB_WANT_COMPLETE_PACKET;
  sbuf_prepare_fetch(&server->sbuf, pkt->len);
  return true;
}

bool session_take_report(PgSocket* server, PktHdr* pkt) {
  Assert(pkt->type == MESSAGE_REPORT);
  if (incomplete_pkt(pkt))
    return await_whole_packet(server, pkt);
  char kind;
  const char* text;
  if (!mbuf_get_char(&pkt->data, &kind) || !mbuf_get_string(&pkt->data, &text)) {
    disconnect_server(server, true, "broken report of a session");
    return false;
  }

  switch (kind) {
    case REPORT_PUT:
      take_entry(server, text, &pkt->data);
      break;
    case REPORT_DROP:
      take_entry(server, text, NULL);
      break;
    case REPORT_STATUS:
      take_status(server, text);
      break;
    case REPORT_END:
      if (!take_end(server))
        return false;
      break;
    default:
      break;
  }
  const bool was_collected = server->packet_cb_state.flag == CB_HANDLE_COMPLETE_PACKET;
  if (!was_collected)
    sbuf_prepare_skip(&server->sbuf, pkt->len);
  return true;
}
