// Gives a session what it needs before a client's packet: a move, and the statement that it names.
//
// Some drivers parse the unnamed statement in one transaction, and run it in the next. The module
// cannot see that statement. So the pool keeps the client's last Parse of it, and sends that again
// if the client uses the statement in a session that does not have it.
//
// A Parse that is too large for that pins its client until the statement has run once.
#include "bouncer.h"

#include "deliveries.h"
#include "excess.h"
#include "handover.h"
#include "state.h"

// The first byte of a Describe or a Close that is not for a portal.
#define TARGET_STATEMENT 'S'

// Of the unnamed statement. A small one is always kept, and counts for no limit.
#define SMALL_PARSE 16384U
#define LARGEST_PARSE (1U << 20)

// What a packet does with a prepared statement.
struct Use {
  enum {
    USE_NONE,
    USE_PARSES,
    USE_DROPS,
    USE_NEEDS
  } kind;
  const char* name;  // empty: the unnamed one. NULL: that part of the packet has not arrived
};

static struct Use use_by(const PktHdr* pkt) {
  struct MBuf data = pkt->data;
  data.read_pos = NEW_HEADER_LEN;
  struct Use use = {USE_NEEDS, NULL};
  const char* portal;
  char target;
  switch (pkt->type) {
    case PqMsg_Query:
      return (struct Use){USE_DROPS, ""};
    case PqMsg_Parse:
      use.kind = USE_PARSES;
      break;
    case PqMsg_Bind:
      if (!mbuf_get_string(&data, &portal))
        return use;
      break;
    case PqMsg_Describe:
    case PqMsg_Close:
      if (!mbuf_get_char(&data, &target))
        return use;
      if (target != TARGET_STATEMENT)
        return (struct Use){USE_NONE, ""};
      use.kind = pkt->type == PqMsg_Close ? USE_DROPS : USE_NEEDS;
      break;
    default:
      return (struct Use){USE_NONE, ""};
  }
  if (!mbuf_get_string(&data, &use.name))
    use.name = NULL;
  return use;
}

static bool is_of_unnamed(struct Use use) {
  return use.kind != USE_NONE && use.name != NULL && use.name[0] == '\0';
}

static bool may_be_of_named(struct Use use) {
  return use.kind != USE_NONE && !is_of_unnamed(use);
}

// ---- The unnamed statement ----

// It counts from now on, because the packet may take long to arrive, or wait for a session.
static bool reserve_for_parse(PgSocket* client, unsigned size) {
  state_reserve(client, 0);
  if (size <= SMALL_PARSE)
    return true;
  if (size > LARGEST_PARSE || !state_has_room(client, size))
    return false;
  state_reserve(client, size);
  return true;
}

PreparedStatementAction session_inspect(PgSocket* client, PktHdr* pkt) {
  const struct Use use = use_by(pkt);
  // A name that does not even fit into the socket's buffer is taken for any name.
  const bool may_get_more = incomplete_pkt(pkt) && pkt->data.write_pos < (unsigned)cf_sbuf_len;
  if (use.name == NULL)
    return may_get_more ? PS_INSPECT_FAILED : PS_IGNORE;
  if (use.kind == USE_PARSES && is_of_unnamed(use) && reserve_for_parse(client, pkt->len))
    return PS_HANDLE_FULL_PACKET;
  return PS_IGNORE;
}

static void forget_unnamed(struct Session* own) {
  if (own->unnamed.alloc_len > SMALL_PARSE)
    mbuf_free(&own->unnamed);
  mbuf_rewind_writer(&own->unnamed);
  own->has_unnamed = true;
  own->awaits_bind = false;
  own->parses_since = 0;
}

// The next two return false if there is no memory.
static bool note_unnamed(PgSocket* client, struct Use use, const PktHdr* pkt) {
  struct Session* own = &client->session;
  if (use.kind == USE_NEEDS) {
    if (pkt->type == PqMsg_Bind)
      own->awaits_bind = false;
    return true;
  }
  forget_unnamed(own);
  if (use.kind == USE_DROPS) {
    state_reserve(client, 0);
    return true;
  }
  client->link->session.has_unnamed = true;
  own->parses_since = 1;
  own->was_parsed_again = false;
  const bool is_kept = pkt->len <= SMALL_PARSE || own->reserved == pkt->len;
  own->awaits_bind = !is_kept;
  Assert(!is_kept || !incomplete_pkt(pkt));
  return !is_kept || mbuf_write(&own->unnamed, pkt->data.data, pkt->len);
}

static bool write_unnamed(PktBuf* to, PgSocket* client) {
  const struct MBuf* unnamed = &client->session.unnamed;
  pktbuf_put_bytes(to, unnamed->data, (int)mbuf_written(unnamed));
  client->session.has_unnamed = true;
  client->link->session.has_unnamed = true;
  client->session.parses_since = 1;
  client->session.was_parsed_again = true;
  client->session.parsed_again_in = client->session.unit;
  return add_outstanding_request(client, PqMsg_Parse, RA_SKIP);
}

// True if the last Parse of the unnamed statement is among the requests before the next Sync.
static bool has_parse_failed(PgSocket* server) {
  uint64_t unanswered = 0;
  uint64_t of_later_units = 0;
  bool is_later = false;
  struct List* item;
  statlist_for_each (item, &server->outstanding_requests) {
    const char type = container_of(item, OutstandingRequest, node)->type;
    const bool is_first = item == statlist_first(&server->outstanding_requests);
    // An error of these two skips nothing.
    if (is_first && (type == PqMsg_Query || type == PqMsg_FunctionCall))
      return false;
    if (type == PqMsg_Sync)
      is_later = true;
    if (type == PqMsg_Parse)
      unanswered++;
    if (type == PqMsg_Parse && is_later)
      of_later_units++;
  }
  const uint64_t place_from_end = server->link->session.parses_since;
  return place_from_end > of_later_units && place_from_end <= unanswered;
}

// A Parse that has failed or was skipped must not run in another session.
void session_after_unit(PgSocket* server) {
  if (!server->session.keeps || server->link == NULL || !server->query_failed)
    return;
  if (!has_parse_failed(server))
    return;
  struct Session* own = &server->link->session;
  if (own->was_parsed_again)
    own->has_unnamed = false;
  else
    forget_unnamed(own);
}

// ---- Ahead of a packet ----

static bool write_arrival(PktBuf* to, PgSocket* client) {
  write_move(to, client);
  client->session.is_arriving = false;
  client->session.has_unnamed = false;
  client->session.unit++;

  // Without a handover, the last client's unnamed statement is still there.
  struct Session* of_server = &client->link->session;
  if (!of_server->has_unnamed)
    return true;
  of_server->has_unnamed = false;
  pktbuf_write_generic(to, PqMsg_Close, "cs", TARGET_STATEMENT, "");
  return add_outstanding_request(client, PqMsg_Close, RA_SKIP);
}

// In a pipeline, an error of an earlier unit may yet skip the Parse that the pool has put there.
static bool may_skip_own_parse(PgSocket* client) {
  const struct Session* own = &client->session;
  if (!own->was_parsed_again || own->parsed_again_in == own->unit)
    return false;
  uint64_t unanswered = 0;
  struct List* item;
  statlist_for_each (item, &client->link->outstanding_requests) {
    if (container_of(item, OutstandingRequest, node)->type == PqMsg_Parse)
      unanswered++;
  }
  return own->parses_since <= unanswered;
}

static bool lacks_unnamed(PgSocket* client, struct Use use) {
  const struct Session* own = &client->session;
  const bool may_need = use.kind == USE_NEEDS && (use.name == NULL || is_of_unnamed(use));
  if (!may_need || mbuf_written(&own->unnamed) == 0)
    return false;
  return !own->has_unnamed || may_skip_own_parse(client);
}

static bool lacks_named(PgSocket* client, struct Use use) {
  return may_be_of_named(use) && needs_delivery(client, use.name);
}

static bool must_send_ahead(PgSocket* client, struct Use use) {
  if (client->session.is_arriving || client->link->session.needed != NULL)
    return true;
  return lacks_unnamed(client, use) || lacks_named(client, use);
}

// Returns false if there is no memory.
static bool queue_ahead(PgSocket* client, struct Use use) {
  PktBuf* ahead = pktbuf_temp();
  if (client->link->session.needed != NULL)
    write_needed(ahead, client);
  if (client->session.is_arriving && !write_arrival(ahead, client))
    return false;
  if (lacks_unnamed(client, use) && !write_unnamed(ahead, client))
    return false;
  if (lacks_named(client, use))
    write_delivery(ahead, client, use.name);
  if (ahead->write_pos == 0 && !ahead->failed)
    return true;
  return sbuf_queue_packet(&client->sbuf, &client->link->sbuf, ahead);
}

bool session_before_packet(PgSocket* client, PktHdr* pkt) {
  Assert(client->session.keeps && client->link->session.keeps);
  if (!may_add_request(client))
    return false;
  const struct Use use = use_by(pkt);
  bool has_memory = true;
  if (must_send_ahead(client, use)) {
    // The client's earlier packets go first. If they must wait, this one comes here again.
    if (!sbuf_flush(&client->sbuf))
      return false;
    has_memory = queue_ahead(client, use);
  }
  if (has_memory && is_of_unnamed(use))
    has_memory = note_unnamed(client, use, pkt);
  if (pkt->type == PqMsg_Parse && !is_of_unnamed(use) && client->session.parses_since > 0)
    client->session.parses_since++;
  if (pkt->type == PqMsg_Sync)
    client->session.unit++;
  // PgBouncer passes a packet that it has collected on from its first byte.
  if (client->packet_cb_state.flag == CB_HANDLE_COMPLETE_PACKET)
    mbuf_rewind_reader(&pkt->data);
  if (!has_memory)
    disconnect_client(client, true, "out of memory");
  return has_memory;
}
