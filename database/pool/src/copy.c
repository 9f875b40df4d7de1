// Keeps PgBouncer's list of unanswered requests right around a COPY.
//
// A session can be taken from its client only while that list is empty. With a request too many, it
// would never be quiet again. With one too few, the next client would get this one's answer.
#include "bouncer.h"

static bool gets_no_answer_when_idle(unsigned type) {
  switch (type) {
    case PqMsg_Flush:
    case PqMsg_CopyData:
    case PqMsg_CopyDone:
    case PqMsg_CopyFail:
      return true;
    default:
      return false;
  }
}

static bool is_idle(PgSocket* server) {
  return statlist_empty(&server->outstanding_requests) && (server->ready || server->idle_tx);
}

bool session_ignores(PgSocket* client, PktHdr* pkt) {
  if (!gets_no_answer_when_idle(pkt->type))
    return false;
  if (client->link != NULL && !is_idle(client->link))
    return false;
  sbuf_prepare_skip(&client->sbuf, pkt->len);
  return true;
}

// PostgreSQL ignores a Sync during a COPY, so PgBouncer forgets those before the COPY's end. But it
// answers one that it reads after the COPY has failed, and nothing tells which ones these are.
//
// PgBouncer would also forget the query that began the COPY, and take its ReadyForQuery for that of
// the next request.
bool session_end_copy(PgSocket* server, const char types[]) {
  const bool has_failed = strchr(types, PqMsg_CopyFail) != NULL;
  if (has_failed && server->session.keeps)
    server->session.may_owe_answer = true;

  struct StatList* requests = &server->outstanding_requests;
  struct List* first = statlist_first(requests);
  const bool is_of_query =
      first != NULL && container_of(first, OutstandingRequest, node)->type == PqMsg_Query;
  if (!server->session.keeps || !is_of_query)
    return clear_outstanding_requests_until(server, types);

  statlist_remove(requests, first);
  const bool is_cleared = clear_outstanding_requests_until(server, types);
  statlist_prepend(requests, first);
  return is_cleared;
}

// The end of a COPY that has failed, or never began, gets no answer. At the head of the list, it
// would keep each later answer from finding its request.
void session_forget_copy(PgSocket* server) {
  const char ends[] = {PqMsg_CopyDone, PqMsg_CopyFail, '\0'};
  bool has_more = server->session.keeps;
  while (has_more)
    has_more = pop_outstanding_request(server, ends, NULL);
}
