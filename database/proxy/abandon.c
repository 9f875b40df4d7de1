// A function for route.lua that resets connections of HAProxy. Its own `shutdown session` first
// waits until the client has taken all data, and meanwhile leaves the server's session open.
#include <arpa/inet.h>
#include <dirent.h>
#include <lauxlib.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// The argument lists the peers as ADDRESS:PORT, with a comma before and after each.
int abandon(lua_State* lua) {
  const char* peers = luaL_checkstring(lua, 1);
  DIR* descriptors = opendir("/proc/self/fd");
  if (descriptors == NULL)
    return luaL_error(lua, "/proc/self/fd cannot be read");
  for (const struct dirent* each = readdir(descriptors); each != NULL;
       each = readdir(descriptors)) {
    const int descriptor = atoi(each->d_name);
    struct sockaddr_in peer = {0};
    socklen_t size = sizeof(peer);
    if (getpeername(descriptor, (struct sockaddr*)&peer, &size) != 0 || peer.sin_family != AF_INET)
      continue;
    char name[32];
    snprintf(name, sizeof(name), ",%s:%d,", inet_ntoa(peer.sin_addr), ntohs(peer.sin_port));
    const struct sockaddr nowhere = {.sa_family = AF_UNSPEC};
    if (strstr(peers, name) != NULL)
      (void)connect(descriptor, &nowhere, sizeof(nowhere));  // HAProxy then sees an error
  }
  closedir(descriptors);
  return 0;
}
