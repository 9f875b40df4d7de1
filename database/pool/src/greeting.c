// Lets a session answer the login of a client whose password PgBouncer has checked.
//
// PgBouncer alone would greet a client with the parameters that it has seen of some session, and
// refuse those that it does not know. Here the client gets a session first. The module applies the
// startup packet there, and the session's own answer goes to the client.
//
// The client is told that its password was right only with the first packet of that answer. Until
// then it can still get another session, if this one ends.
#include "bouncer.h"

#include "handover.h"
#include "process_ids.h"

// PostgreSQL's limit for a startup packet. PgBouncer would collect up to 2 GB from anybody.
#define LARGEST_LOGIN_PACKET 10004

bool session_takes_login_packet(PgSocket* client, const PktHdr* pkt) {
  if (!cf_keep_sessions || pkt->len <= LARGEST_LOGIN_PACKET)
    return true;
  disconnect_client(client, true, "invalid length of a packet of the login");
  return false;
}

bool session_take_startup(PgSocket* client, PktHdr* pkt) {
  struct Session* own = &client->session;
  own->keeps = cf_keep_sessions && !client->replication;
  // PgBouncer reads the packet again after it has looked up the role's secret.
  mbuf_rewind_writer(&own->startup);
  const unsigned size = mbuf_avail_for_read(&pkt->data);
  if (mbuf_write(&own->startup, pkt->data.data + pkt->data.read_pos, size))
    return true;
  disconnect_client(client, true, "out of memory");
  return false;
}

bool session_log_in(PgSocket* client) {
  client->wait_for_welcome = client->session.login != LOGIN_COMPLETE;
  if (!client->wait_for_welcome)
    return true;
  // PgBouncer's timeouts and statistics count the login as a query.
  if (client->query_start == 0) {
    client->query_start = get_cached_time();
    client->xact_start = client->query_start;
  }
  if (!find_server(client))
    return false;

  PktBuf* message = pktbuf_temp();
  write_login(message, client);
  client->session.is_arriving = false;
  client->link->ready = false;
  // session_after_answer() lets the client go on.
  if (!sbuf_pause(&client->sbuf) || !add_outstanding_request(client, PqMsg_Query, RA_FORWARD))
    disconnect_client(client, true, "out of memory");
  else if (!pktbuf_send_immediate(message, client->link))
    disconnect_server(client->link, false, "server connection closed");
  return false;
}

bool session_greet(PgSocket* client) {
  if (client->session.login != LOGIN_UNANSWERED || !client->wait_for_welcome)
    return true;
  client->session.login = LOGIN_GREETED;
  choose_cancel_key(client);
  PktBuf* message = pktbuf_temp();
  pktbuf_write_AuthenticationOk(message);
  pktbuf_write_BackendKeyData(message, client->cancel_key);
  if (pktbuf_send_immediate(message, client))
    return true;
  disconnect_client(client, false, "failed to send welcome message");
  return false;
}
