// Lets a client keep its session from its login on, and lets it outlast that session if its state can move.
#include "bouncer.h"

int cf_keep_sessions;

static bool copy_bytes(struct MBuf* to, const void* bytes, unsigned size) {
  if (to->alloc_len > 4 * (unsigned)cf_sbuf_len) mbuf_free(to);
  mbuf_rewind_writer(to);
  return size == 0 || mbuf_write(to, bytes, size);
}

// The server judges the parameters, so all of them work.
bool session_take_startup(PgSocket* client, PktHdr* pkt) {
  client->session.keeps = cf_keep_sessions && !client->replication;
  if (copy_bytes(&client->session.startup, pkt->data.data + pkt->data.read_pos, mbuf_avail_for_read(&pkt->data))) return true;
  disconnect_client(client, true, "out of memory");
  return false;
}

// Is called until it returns true. Meanwhile the client's last packet stays unread.
bool session_log_in(PgSocket* client) {
  client->wait_for_welcome = !client->session.is_welcomed;
  if (client->session.is_welcomed) return true;
  if (client->query_start == 0) client->query_start = client->xact_start = get_cached_time();
  if (!find_server(client)) return false;
  PktBuf* message = pktbuf_temp();
  session_write_login(message, client);
  client->session.is_arriving = false;
  client->link->ready = false;
  if (!sbuf_pause(&client->sbuf) || !add_outstanding_request(client, PqMsg_Query, RA_FORWARD)) {
    disconnect_client(client, true, "out of memory");
  } else if (!pktbuf_send_immediate(message, client->link)) {
    disconnect_server(client->link, false, "server connection closed");
  }
  return false;
}

// Goes before the session's answer to the login. The process id is the real one, but the key is the client's own.
bool session_greet(PgSocket* client) {
  if (client->session.is_greeted || !client->wait_for_welcome) return true;
  client->session.is_greeted = true;
  get_random_bytes(client->cancel_key, BACKENDKEY_LEN);
  memcpy(client->cancel_key, client->link->cancel_key, sizeof(uint32_t));
  PktBuf* message = pktbuf_temp();
  pktbuf_write_AuthenticationOk(message);
  pktbuf_write_BackendKeyData(message, client->cancel_key);
  if (pktbuf_send_immediate(message, client)) return true;
  disconnect_client(client, false, "failed to send welcome message");
  return false;
}

// False if the client was ended instead.
bool session_take_client(PgSocket* server, PgSocket* client) {
  client->session.is_arriving = server->session.keeps;
  if (server->session.keeps || !client->session.keeps) return true;
  disconnect_client_sqlstate(client, true, "57P03",
                             "the primary lacks fluxpg's module, or runs a release before 0.4.0; update by way of 0.4.0");
  return false;
}

// Only a server could refuse the statement, and keep the client. Until its greeting, a client has no key.
void session_cancel_wait(PgSocket* client) {
  if (client->session.is_greeted && client->state == CL_WAITING)
    disconnect_client_sqlstate(client, true, "57014", "the statement was cancelled while it waited for a session; connect again");
}

static bool awaits_answer(PgSocket* server) { return statlist_count(&server->outstanding_requests) > 0; }

// PostgreSQL does not answer these outside a COPY, so the session would never count as idle again.
bool session_ignores(PgSocket* client, PktHdr* pkt) {
  if (pkt->type != PqMsg_Flush && pkt->type != PqMsg_CopyData && pkt->type != PqMsg_CopyDone && pkt->type != PqMsg_CopyFail) return false;
  PgSocket* server = client->link;
  if (server != NULL && (awaits_answer(server) || !(server->ready || server->idle_tx))) return false;
  sbuf_prepare_skip(&client->sbuf, pkt->len);
  return true;
}

// PgBouncer forgets the query that began a COPY, and would take its answer for that of the next request.
bool session_end_copy(PgSocket* server, const char types[]) {
  struct List* first = statlist_first(&server->outstanding_requests);
  const bool is_of_query = server->session.keeps && first != NULL && container_of(first, OutstandingRequest, node)->type == PqMsg_Query;
  if (is_of_query) statlist_remove(&server->outstanding_requests, first);
  const bool cleared = clear_outstanding_requests_until(server, types);
  if (is_of_query) statlist_prepend(&server->outstanding_requests, first);
  return cleared;
}

// The end of a COPY that has failed, or never began, gets no answer.
void session_forget_copy(PgSocket* server) {
  while (server->session.keeps && pop_outstanding_request(server, (char[]){PqMsg_CopyDone, PqMsg_CopyFail, '\0'}, NULL)) continue;
}

enum Naming { NAMES_OTHER, NAMES_UNNAMED, NAME_IS_CUT };

static enum Naming statement_of(const PktHdr* pkt) {
  struct MBuf data = pkt->data;
  const char* portal;
  char letter = 'S';
  data.read_pos = NEW_HEADER_LEN;
  if (pkt->type == PqMsg_Describe || pkt->type == PqMsg_Close) {
    if (!mbuf_get_char(&data, &letter)) return NAME_IS_CUT;
  } else if (pkt->type == PqMsg_Bind) {
    if (!mbuf_get_string(&data, &portal)) return NAME_IS_CUT;
  } else if (pkt->type != PqMsg_Parse) {
    return NAMES_OTHER;
  }
  if (letter != 'S') return NAMES_OTHER;
  return !mbuf_get_char(&data, &letter) ? NAME_IS_CUT : letter == '\0' ? NAMES_UNNAMED : NAMES_OTHER;
}

// Says how much of a packet must have arrived.
PreparedStatementAction session_inspect(PktHdr* pkt) {
  const enum Naming naming = statement_of(pkt);
  if (naming == NAME_IS_CUT && incomplete_pkt(pkt)) return PS_INSPECT_FAILED;
  return naming == NAMES_UNNAMED && pkt->type == PqMsg_Parse ? PS_HANDLE_FULL_PACKET : PS_IGNORE;
}

// The module cannot see the unnamed statement, but some drivers parse it in one transaction, and run it in the next.
bool session_before_packet(PgSocket* client, PktHdr* pkt) {
  struct Session *own = &client->session, *of_server = &client->link->session;
  const bool names_unnamed = statement_of(pkt) == NAMES_UNNAMED, parses = names_unnamed && pkt->type == PqMsg_Parse;
  const bool replaces = parses || pkt->type == PqMsg_Query || (names_unnamed && pkt->type == PqMsg_Close);
  const bool repeats = names_unnamed && !replaces && (own->is_arriving || !own->has_unnamed) && mbuf_written(&own->unnamed) > 0;
  bool works = true;
  if (own->is_arriving || repeats) {
    if (!sbuf_flush(&client->sbuf)) return false;
    PktBuf* first = pktbuf_temp();
    if (own->is_arriving) {
      session_write_move(first, client);
      own->is_arriving = own->has_unnamed = false;
      if (of_server->has_unnamed) {
        pktbuf_write_generic(first, PqMsg_Close, "cs", 'S', "");
        works = add_outstanding_request(client, PqMsg_Close, RA_SKIP);
        of_server->has_unnamed = false;
      }
    }
    if (repeats) {
      pktbuf_put_bytes(first, own->unnamed.data, (int)mbuf_written(&own->unnamed));
      works = add_outstanding_request(client, PqMsg_Parse, RA_SKIP);
    }
    if (first->write_pos > 0 || first->failed) works = works && sbuf_queue_packet(&client->sbuf, &client->link->sbuf, first);
  }
  if (replaces) works = works && copy_bytes(&own->unnamed, pkt->data.data, parses && !incomplete_pkt(pkt) ? pkt->len : 0);
  if (replaces || repeats) own->has_unnamed = true;
  if (parses || repeats) of_server->has_unnamed = true;
  if (!works) disconnect_client(client, true, "out of memory");
  return works;
}

// A server can be ready in the middle of its client's packet, after a COPY has failed. The rest must not reach another session.
bool session_is_sending(PgSocket* client) {
  const SBuf* buffer = &client->sbuf;
  return buffer->pkt_remain > buffer->skip_remain || mbuf_avail_for_read(&buffer->extra_packets) > 0 ||
         (buffer->io != NULL && iobuf_amount_pending(buffer->io) > 0);
}

// True between two transactions, once the client has got all its answers.
bool session_is_quiet(PgSocket* server) {
  const SBuf* buffer = &server->sbuf;
  return server->session.keeps && server->ready && !awaits_answer(server) && buffer->pkt_remain == 0 &&
         (buffer->io == NULL || iobuf_amount_pending(buffer->io) == 0) && (server->link == NULL || !session_is_sending(server->link));
}

void session_after_answer(PgSocket* server) {
  PgSocket* client = server->link;
  if (!session_is_quiet(server)) return;
  if (client->wait_for_welcome) {
    client->session.is_welcomed = true;
    sessions_are_outdated = sessions_are_outdated || server->close_needed;
    sbuf_continue(&client->sbuf);
  } else if (server->close_needed && !server->session.is_pinned) {
    disconnect_server(server, true, "close_needed");
  }
}

// A session has ended. False if PgBouncer shall end its client as it always does.
bool session_unlinked(PgSocket* server, PgSocket* client) {
  if (!server->session.keeps || client->state != CL_ACTIVE) return false;
  if (client->wait_for_welcome && !client->session.is_greeted) {
    change_client_state(client, CL_WAITING);
  } else if (!session_is_quiet(server) || session_is_sending(client) || client->wait_for_welcome) {
    if (!server->query_failed) return false;
    disconnect_client(client, false, "the server has told why it ends the session");
  } else if (server->session.is_pinned) {
    disconnect_client_sqlstate(client, true, "57P01",
                               "terminating connection because the primary stops or has changed, and this session's advisory locks, "
                               "temporary objects, cursors or LISTEN cannot move");
  }
  return true;
}
