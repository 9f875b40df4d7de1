// Lets a client keep its session, and outlast it if its state can move.
//
// A session is "quiet" when nothing of its client is under way in either direction. Only then can
// it be taken or closed without the client noticing. Its next packet gets it another one.
#include "bouncer.h"

int cf_keep_sessions;

bool session_take_client(PgSocket* server, PgSocket* client) {
  client->session.is_arriving = server->session.keeps;
  if (server->session.keeps || !client->session.keeps)
    return true;
  disconnect_client_sqlstate(client, true, "57P03", "the primary lacks fluxpg's module");
  return false;
}

// Only a server could refuse the statement, and keep the client. Until its greeting, a client has
// no key, so the request is not for it.
void session_cancel_wait(PgSocket* client) {
  if (client->session.login == LOGIN_UNANSWERED || client->state != CL_WAITING)
    return;
  disconnect_client_sqlstate(
      client, true, "57014",
      "the statement was cancelled while it waited for a session; connect again");
}

static bool has_pending_bytes(const SBuf* buffer) {
  return buffer->io != NULL && iobuf_amount_pending(buffer->io) > 0;
}

// A server can be ready in the middle of its client's packet, after a COPY has failed. The rest of
// that packet must not reach another session.
bool session_is_sending(PgSocket* client) {
  const SBuf* buffer = &client->sbuf;
  const bool is_in_packet = buffer->pkt_remain > buffer->skip_remain;
  const bool has_own_packets = mbuf_avail_for_read(&buffer->extra_packets) > 0;
  return is_in_packet || has_own_packets || has_pending_bytes(buffer);
}

static bool has_unkept_state(const PgSocket* client) {
  return client->session.state.unkept > 0 || client->session.awaits_bind;
}

bool session_is_pinned(const PgSocket* server) {
  if (server->session.status == SESSION_PINNED)
    return true;
  return server->link != NULL && has_unkept_state(server->link);
}

bool session_is_shareable(const PgSocket* server, bool for_login) {
  const struct Session* own = &server->session;
  const bool is_fit = own->status == SESSION_CLEAN || (own->status == SESSION_AGED && !for_login);
  return is_fit && !own->is_named && !own->may_owe_answer;
}

// Its process id is free for the next login, because no driver remembers it any more.
void session_client_left(PgSocket* server, PgSocket* client) {
  server->session.is_named = false;
  const bool has_unkept = server->session.state.unkept > 0;
  if (!session_is_shareable(server, true) || has_unkept || session_is_sending(client))
    server->close_needed = true;
}

bool session_is_quiet(PgSocket* server) {
  if (!server->session.keeps || !server->ready || !statlist_empty(&server->outstanding_requests))
    return false;
  if (server->sbuf.pkt_remain > 0 || has_pending_bytes(&server->sbuf))
    return false;
  return server->link == NULL || !session_is_sending(server->link);
}

void session_after_answer(PgSocket* server) {
  PgSocket* client = server->link;
  Assert(client != NULL);
  if (!session_is_quiet(server))
    return;
  if (client->wait_for_welcome) {
    client->session.login = LOGIN_COMPLETE;
    // The client must first get past its login. The next turn of the loop closes the session.
    if (server->close_needed)
      sessions_are_outdated = true;
    sbuf_continue(&client->sbuf);
  } else if (server->close_needed && !session_is_pinned(server)) {
    disconnect_server(server, true, "close_needed");
  }
}

bool session_unlinked(PgSocket* server, PgSocket* client) {
  if (!server->session.keeps || client->state != CL_ACTIVE)
    return false;

  // The client knows nothing of this session yet, and waits for another.
  if (client->wait_for_welcome && client->session.login == LOGIN_UNANSWERED) {
    change_client_state(client, CL_WAITING);
    return true;
  }

  const bool was_busy =
      !session_is_quiet(server) || session_is_sending(client) || client->wait_for_welcome;
  if (was_busy) {
    end_client_of_lost_session(server, client);
  } else if (server->session.status == SESSION_PINNED || has_unkept_state(client)) {
    disconnect_client_sqlstate(
        client, true, "57P01",
        "terminating connection because the primary stops or has changed, and this session's "
        "advisory locks, temporary objects, cursors, LISTEN or large state cannot move");
  }
  return true;
}
