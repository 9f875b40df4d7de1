// Gives a session what it needs before a client's packet: a move, and the unnamed statement.
//
// Some drivers parse the unnamed statement in one transaction, and run it in the next. The module
// cannot see that statement. So the pool keeps the client's last Parse of it, and sends that again
// if the client uses the statement in a session that does not have it.
#include "bouncer.h"

#include "handover.h"

// The first byte of a Describe or a Close that is not for a portal.
#define TARGET_STATEMENT 'S'

// What a packet does with the unnamed statement.
enum Use {
  USE_NONE,
  USE_PARSES,
  USE_DROPS,
  USE_NEEDS,
  USE_UNKNOWN,  // too little of the packet has arrived
};

// Moves `data` to the name of the packet's statement. Returns the use that it would be if that is
// the unnamed one.
static enum Use find_statement(unsigned type, struct MBuf* data) {
  const char* portal;
  char target;
  switch (type) {
    case PqMsg_Parse:
      return USE_PARSES;
    case PqMsg_Bind:
      return mbuf_get_string(data, &portal) ? USE_NEEDS : USE_UNKNOWN;
    case PqMsg_Describe:
    case PqMsg_Close:
      if (!mbuf_get_char(data, &target))
        return USE_UNKNOWN;
      if (target != TARGET_STATEMENT)
        return USE_NONE;
      return type == PqMsg_Close ? USE_DROPS : USE_NEEDS;
    default:
      return USE_NONE;
  }
}

static enum Use use_of_unnamed(const PktHdr* pkt) {
  if (pkt->type == PqMsg_Query)
    return USE_DROPS;
  struct MBuf data = pkt->data;
  data.read_pos = NEW_HEADER_LEN;
  const enum Use use = find_statement(pkt->type, &data);
  if (use == USE_NONE || use == USE_UNKNOWN)
    return use;
  char first_letter;
  if (!mbuf_get_char(&data, &first_letter))
    return USE_UNKNOWN;
  return first_letter == '\0' ? use : USE_NONE;
}

PreparedStatementAction session_inspect(PktHdr* pkt) {
  switch (use_of_unnamed(pkt)) {
    case USE_PARSES:
      return PS_HANDLE_FULL_PACKET;
    case USE_UNKNOWN:
      // PostgreSQL has the right error for a packet that is complete but too short.
      return incomplete_pkt(pkt) ? PS_INSPECT_FAILED : PS_IGNORE;
    default:
      return PS_IGNORE;
  }
}

static void forget_unnamed(PgSocket* client) {
  struct MBuf* unnamed = &client->session.unnamed;
  if (unnamed->alloc_len > 4 * (unsigned)cf_sbuf_len)
    mbuf_free(unnamed);
  mbuf_rewind_writer(unnamed);
}

// The next three return false if there is no memory.
static bool note_use(PgSocket* client, enum Use use, const PktHdr* pkt) {
  if (use != USE_PARSES && use != USE_DROPS)
    return true;
  forget_unnamed(client);
  client->session.has_unnamed = true;
  if (use == USE_DROPS)
    return true;
  Assert(!incomplete_pkt(pkt));
  client->link->session.has_unnamed = true;
  return mbuf_write(&client->session.unnamed, pkt->data.data, pkt->len);
}

static bool write_arrival(PktBuf* to, PgSocket* client) {
  write_move(to, client);
  client->session.is_arriving = false;
  client->session.has_unnamed = false;

  // Without a handover, the last client's unnamed statement is still there.
  struct Session* of_server = &client->link->session;
  if (!of_server->has_unnamed)
    return true;
  of_server->has_unnamed = false;
  pktbuf_write_generic(to, PqMsg_Close, "cs", TARGET_STATEMENT, "");
  return add_outstanding_request(client, PqMsg_Close, RA_SKIP);
}

static bool write_unnamed(PktBuf* to, PgSocket* client) {
  const struct MBuf* unnamed = &client->session.unnamed;
  pktbuf_put_bytes(to, unnamed->data, (int)mbuf_written(unnamed));
  client->session.has_unnamed = true;
  client->link->session.has_unnamed = true;
  return add_outstanding_request(client, PqMsg_Parse, RA_SKIP);
}

static bool lacks_unnamed(const struct Session* own, enum Use use) {
  const bool is_there = own->has_unnamed && !own->is_arriving;
  return use == USE_NEEDS && !is_there && mbuf_written(&own->unnamed) > 0;
}

static bool queue_ahead(PgSocket* client, enum Use use) {
  PktBuf* ahead = pktbuf_temp();
  if (client->session.is_arriving && !write_arrival(ahead, client))
    return false;
  if (lacks_unnamed(&client->session, use) && !write_unnamed(ahead, client))
    return false;
  if (ahead->write_pos == 0 && !ahead->failed)
    return true;
  return sbuf_queue_packet(&client->sbuf, &client->link->sbuf, ahead);
}

bool session_before_packet(PgSocket* client, PktHdr* pkt) {
  Assert(client->session.keeps && client->link->session.keeps);
  const enum Use use = use_of_unnamed(pkt);
  const bool sends_ahead = client->session.is_arriving || lacks_unnamed(&client->session, use);
  // The client's earlier packets go first. If they must wait, this one comes here again.
  if (sends_ahead && !sbuf_flush(&client->sbuf))
    return false;
  if ((sends_ahead && !queue_ahead(client, use)) || !note_use(client, use, pkt)) {
    disconnect_client(client, true, "out of memory");
    return false;
  }
  return true;
}
