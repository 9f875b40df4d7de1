// A function for route.lua that resets connections of HAProxy. Its own `shutdown session` first
// waits until the client has taken all data, and meanwhile leaves the server's session open.
#include <arpa/inet.h>
#include <dirent.h>
#include <lauxlib.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool is_listed(int descriptor, const char* connections) {
  struct sockaddr_in peer = {0};
  socklen_t size = sizeof(peer);
  if (getpeername(descriptor, (struct sockaddr*)&peer, &size) != 0 || peer.sin_family != AF_INET)
    return false;
  struct sockaddr_in own = {0};
  if (getsockname(descriptor, (struct sockaddr*)&own, &size) != 0)
    return false;
  char name[32];
  snprintf(name, sizeof(name), ",%d-%s:%d,", ntohs(own.sin_port), inet_ntoa(peer.sin_addr),
           ntohs(peer.sin_port));
  return strstr(connections, name) != NULL;
}

// The argument lists the connections as OWN_PORT-ADDRESS:PORT, with a comma before and after each.
int abandon(lua_State* lua) {
  const char* connections = luaL_checkstring(lua, 1);
  DIR* descriptors = opendir("/proc/self/fd");
  if (descriptors == NULL)
    return luaL_error(lua, "/proc/self/fd cannot be read");
  for (const struct dirent* each = readdir(descriptors); each != NULL;
       each = readdir(descriptors)) {
    const int descriptor = atoi(each->d_name);
    const struct sockaddr nowhere = {.sa_family = AF_UNSPEC};
    if (is_listed(descriptor, connections))
      (void)connect(descriptor, &nowhere, sizeof(nowhere));  // HAProxy then sees an error
  }
  closedir(descriptors);
  return 0;
}
