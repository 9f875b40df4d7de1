// Opens a session straight to the primary's node, so that no statement passes this node's HAProxy.
//
// HAProxy still decides. For each session, the pool first opens a "control connection" to it. That
// waits until there is a primary, and then gets one line: ADDRESS:PORT, and the source
// address to use, or "tls". It stays open as long as the session. So HAProxy counts the session,
// and ends it if the primary is replaced, as it does with those that it carries itself.
#include "bouncer.h"

#include "direct_tls.h"
#include "each.h"

// As HAProxy's own connections have it.
#define CONNECTS_WITHIN_MS 1400
#define MOST_TRIES 20
#define PAUSE_MS 200
#define HANDSHAKE_WITHIN_MS 10000
// HAProxy ends a connection that is silent for weeks. The answer means nothing.
#define SIGN_OF_LIFE "GET / HTTP/1.1\r\nHost: pool\r\n\r\n"
#define SIGN_OF_LIFE_EVERY_MS 60000

struct Direct {
  int tries;
  // Of the present try. Its other socket is the server's own.
  int control;
  struct event on_control;
  struct event on_step;
  char line[64];
  bool needs_tls;
  SSL* tls;
  bool is_open;  // PgBouncer has taken over
};

char* cf_control_socket;

static void begin_try(evutil_socket_t unused, short events, void* argument);

static void await_event(PgSocket* server, struct event* event, int socket, short events,
                        int milliseconds, event_callback_fn next) {
  const struct timeval limit = {milliseconds / 1000, milliseconds % 1000 * 1000L};
  event_assign(event, pgb_event_base, socket, events, next, server);
  if (event_add(event, &limit) != 0)
    disconnect_server(server, false, "out of memory");
}

// ---- The end of a try ----

static void forget_event(struct event* event) {
  if (event_initialized(event))
    event_del(event);
}

static void end_try(PgSocket* server) {
  struct Direct* direct = server->session.direct;
  forget_event(&direct->on_control);
  forget_event(&direct->on_step);
  SSL_free(direct->tls);
  if (server->sbuf.sock > 0)
    close(server->sbuf.sock);
  server->sbuf.sock = 0;
  if (direct->control > 0)
    close(direct->control);
  *direct = (struct Direct){.tries = direct->tries};
}

// HAProxy may name another primary the next time.
static void fail(PgSocket* server, const char* why) {
  struct Direct* direct = server->session.direct;
  if (direct->is_open) {
    disconnect_server(server, false, "%s", why);
  } else if (direct->tries >= MOST_TRIES) {
    slog_warning(server, "no new session: %s", why);
    disconnect_server(server, false, "%s", why);
  } else {
    end_try(server);
    await_event(server, &direct->on_step, -1, 0, PAUSE_MS, begin_try);
  }
}

// ---- The connection to the primary ----

static void hand_to_pgbouncer(PgSocket* server) {
  server->session.direct->is_open = true;
  struct MBuf nothing = {0};
  if (server_proto(&server->sbuf, SBUF_EV_CONNECT_OK, &nothing))
    sbuf_continue(&server->sbuf);
}

static void shake_hands(evutil_socket_t socket, short events, void* argument) {
  PgSocket* server = argument;
  struct Direct* direct = server->session.direct;
  short awaited = 0;
  const char* error = events == EV_TIMEOUT ? "the primary does not answer"
                                           : direct_tls_handshake(&direct->tls, socket, &awaited);
  if (error != NULL)
    fail(server, error);
  else if (awaited != 0)
    await_event(server, &direct->on_step, socket, awaited, HANDSHAKE_WITHIN_MS, shake_hands);
  else
    hand_to_pgbouncer(server);
}

static void take_connection(evutil_socket_t socket, short events, void* argument) {
  PgSocket* server = argument;
  int error = ETIMEDOUT;
  socklen_t size = sizeof(error);
  if ((events & EV_WRITE) != 0)
    getsockopt(socket, SOL_SOCKET, SO_ERROR, &error, &size);
  if (error != 0)
    fail(server, strerror(error));
  else if (server->session.direct->needs_tls)
    shake_hands(socket, events, server);
  else
    hand_to_pgbouncer(server);
}

// Without that option, each closed session would keep its port from all others for a minute.
static bool bind_source(int socket, const char* address) {
  const int on = 1;
  PgAddr source;
  return pga_pton(&source, address, 0) &&
         setsockopt(socket, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &on, sizeof(on)) == 0 &&
         bind(socket, &source.sa, sizeof(source.sin)) == 0;
}

// Sets errno if it fails.
static bool begin_connecting(PgSocket* server) {
  struct Direct* direct = server->session.direct;
  char address[16];
  char port[6];
  char source[16];
  PgAddr primary;
  errno = EPROTO;
  if (sscanf(direct->line, "%15[^:]:%5s %15s", address, port, source) != 3 ||
      !pga_pton(&primary, address, atoi(port)))
    return false;
  direct->needs_tls = strcmp(source, "tls") == 0;
  const int made = socket(AF_INET, SOCK_STREAM, 0);
  if (made < 0)
    return false;
  server->sbuf.sock = made;
  if (!tune_socket(made, false) || !(direct->needs_tls || bind_source(made, source)))
    return false;
  return connect(made, &primary.sa, sizeof(primary.sin)) == 0 || errno == EINPROGRESS;
}

// ---- The control connection ----

static void take_end_of_control(PgSocket* server) {
  fail(server, "server conn crashed?");
}

static bool has_line(const struct Direct* direct) {
  return strchr(direct->line, '\n') != NULL;
}

static void read_control(evutil_socket_t control, short events, void* argument) {
  PgSocket* server = argument;
  struct Direct* direct = server->session.direct;
  if (events == EV_TIMEOUT) {
    (void)send(control, SIGN_OF_LIFE, strlen(SIGN_OF_LIFE), MSG_NOSIGNAL);
    return;
  }
  char bytes[sizeof(direct->line)] = {0};
  const ssize_t size = recv(control, bytes, sizeof(bytes) - 1, 0);
  if (size == 0 || (size < 0 && errno != EAGAIN)) {
    take_end_of_control(server);
    return;
  }
  if (has_line(direct))
    return;
  strlcat(direct->line, bytes, sizeof(direct->line));
  if (!has_line(direct))
    return;
  if (begin_connecting(server))
    await_event(server, &direct->on_step, server->sbuf.sock, EV_WRITE, CONNECTS_WITHIN_MS,
                take_connection);
  else
    fail(server, strerror(errno));
}

static void begin_try(evutil_socket_t unused, short events, void* argument) {
  PgSocket* server = argument;
  struct Direct* direct = server->session.direct;
  struct sockaddr_un haproxy = {.sun_family = AF_UNIX};
  strlcpy(haproxy.sun_path, cf_control_socket, sizeof(haproxy.sun_path));
  direct->tries++;
  direct->control = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  if (direct->control >= 0 &&
      connect(direct->control, (const struct sockaddr*)&haproxy, sizeof(haproxy)) == 0)
    await_event(server, &direct->on_control, direct->control, EV_READ | EV_PERSIST,
                SIGN_OF_LIFE_EVERY_MS, read_control);
  else
    disconnect_server(server, false, "HAProxy does not answer");
}

// ---- A dead connection ----

static bool has_connection(const PgSocket* server, const char* connection) {
  PgAddr own;
  PgAddr peer;
  socklen_t size = sizeof(own.sin);
  if (server->session.direct == NULL || getsockname(server->sbuf.sock, &own.sa, &size) != 0 ||
      getpeername(server->sbuf.sock, &peer.sa, &size) != 0)
    return false;
  char address[PGADDR_BUF];
  char name[2 * PGADDR_BUF];
  snprintf(name, sizeof(name), "%d-%s", pga_port(&own), pga_str(&peer, address, sizeof(address)));
  return strcmp(name, connection) == 0;
}

// Returns NULL if the session has ended meanwhile.
static PgSocket* find_session(const char* connection) {
  FOR_EACH (PgPool, pool, &pool_list) {
    struct StatList* lists[] = {&pool->active_server_list,
                                &pool->active_cancel_server_list,
                                &pool->being_canceled_server_list,
                                &pool->idle_server_list,
                                &pool->used_server_list,
                                &pool->tested_server_list,
                                &pool->new_server_list};
    for (size_t i = 0; i < ARRAY_NELEM(lists); i++) {
      FOR_EACH (PgSocket, server, lists[i]) {
        if (has_connection(server, connection))
          return server;
      }
    }
  }
  return NULL;
}

static void abandon(PgSocket* server) {
  // After a mere close(), the kernel could still deliver a statement whose client has had an error.
  const struct sockaddr nowhere = {.sa_family = AF_UNSPEC};
  (void)connect(server->sbuf.sock, &nowhere, sizeof(nowhere));
  fail(server, "server conn crashed?");
}

// ---- What PgBouncer calls ----

bool admin_cmd_abandon(PgSocket* admin, const char* connection) {
  if (!admin->admin_user)
    return admin_error(admin, "admin access needed");
  PgSocket* server = find_session(connection);
  if (server != NULL)
    abandon(server);
  return admin_ready(admin, "ABANDON");
}

static struct Direct* direct_of(SBuf* buffer) {
  return container_of(buffer, PgSocket, sbuf)->session.direct;
}

static ssize_t receive_bytes(SBuf* buffer, void* bytes, size_t size) {
  SSL* tls = direct_of(buffer)->tls;
  return tls != NULL ? direct_tls_receive(tls, bytes, size) : recv(buffer->sock, bytes, size, 0);
}

static ssize_t send_bytes(SBuf* buffer, const void* bytes, size_t size) {
  const struct Direct* direct = direct_of(buffer);
  // PgBouncer says goodbye also to a server that it has not reached yet.
  if (!direct->is_open) {
    errno = ENOTCONN;
    return -1;
  }
  return direct->tls != NULL ? direct_tls_send(direct->tls, bytes, size)
                             : send(buffer->sock, bytes, size, 0);
}

static int close_both(SBuf* buffer) {
  end_try(container_of(buffer, PgSocket, sbuf));
  return 0;
}

bool session_connects_directly(PgSocket* server) {
  static const SBufIO functions = {
      .sbufio_recv = receive_bytes,
      .sbufio_send = send_bytes,
      .sbufio_close = close_both,
  };
  // The look-up of secrets ends at the primary's Unix socket.
  if (cf_control_socket[0] == '\0' || server->pool->db->forced_user_credentials != NULL)
    return false;
  server->session.direct = calloc(1, sizeof(struct Direct));
  if (server->session.direct == NULL)
    return false;
  server->sbuf.ops = &functions;
  begin_try(-1, 0, server);
  return true;
}
