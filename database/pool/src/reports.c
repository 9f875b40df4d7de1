// Takes the module's reports out of a session's answers. messages.h describes them.
//
// A report of an entry comes before the ReadyForQuery that ends its transaction. So a client's
// state is complete whenever its session is quiet.
#include "bouncer.h"

#include "deliveries.h"
#include "process_ids.h"
#include "state.h"

// The first one comes when the session has started.
static void take_status(PgSocket* server, const char* status) {
  if (!server->session.keeps && has_id_of_a_client(server))
    server->close_needed = true;
  server->session.keeps = true;
  if (strcmp(status, STATUS_CLEAN) == 0)
    server->session.status = SESSION_CLEAN;
  else if (strcmp(status, STATUS_AGED) == 0)
    server->session.status = SESSION_AGED;
  else if (strcmp(status, STATUS_PINNED) == 0)
    server->session.status = SESSION_PINNED;
  else
    server->session.status = SESSION_SPENT;
  if (strcmp(status, STATUS_WORN) == 0)
    server->close_needed = true;
}

static bool can_keep(PgSocket* client, const char* key, size_t size) {
  const struct Value* old = state_get(client, key);
  const size_t old_size = old == NULL ? 0 : old->size;
  return size <= old_size || state_has_room(client, size - old_size);
}

// A packet that is larger than the socket's buffer is collected, and then comes here again.
static bool await_whole_packet(PgSocket* server, const PktHdr* pkt) {
  if (pkt->len <= (unsigned)cf_sbuf_len)
    return false;
  server->packet_cb_state.flag = CB_WANT_COMPLETE_PACKET;
  sbuf_prepare_fetch(&server->sbuf, pkt->len);
  return true;
}

static bool skip_packet(PgSocket* server, const PktHdr* pkt) {
  const bool was_collected = server->packet_cb_state.flag == CB_HANDLE_COMPLETE_PACKET;
  if (!was_collected)
    sbuf_prepare_skip(&server->sbuf, pkt->len);
  return true;
}

// A value that is not kept is not collected either. The client may have left.
static bool take_put(PgSocket* server, const char* key, PktHdr* pkt) {
  PgSocket* client = server->link;
  if (client == NULL)
    return skip_packet(server, pkt);
  const struct MBuf* value = &pkt->data;
  const size_t size = pkt->len - value->read_pos;
  if (!can_keep(client, key, size))
    state_put_unkept(server, key);
  else if (incomplete_pkt(pkt))
    return await_whole_packet(server, pkt);
  else
    state_put(server, key, value->data + value->read_pos, size);
  state_set(client, key, state_get(server, key));
  return skip_packet(server, pkt);
}

static void take_drop(PgSocket* server, const char* key) {
  if (server->link == NULL)
    return;
  state_set(server, key, NULL);
  state_set(server->link, key, NULL);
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

bool session_take_report(PgSocket* server, PktHdr* pkt) {
  Assert(pkt->type == MESSAGE_REPORT);
  char kind;
  const char* text;
  if (!mbuf_get_char(&pkt->data, &kind) || !mbuf_get_string(&pkt->data, &text)) {
    // Each text is far shorter than the socket's buffer.
    if (!incomplete_pkt(pkt))
      disconnect_server(server, true, "broken report of a session");
    return false;
  }

  switch (kind) {
    case REPORT_PUT:
      return take_put(server, text, pkt);
    case REPORT_DROP:
      take_drop(server, text);
      break;
    case REPORT_STATUS:
      take_status(server, text);
      break;
    case REPORT_END:
      if (!take_end(server))
        return false;
      break;
    case REPORT_CACHES:
      server->session.has_caches = true;
      break;
    case REPORT_NEED:
      note_need(server, text);
      break;
    default:
      break;
  }
  return skip_packet(server, pkt);
}
