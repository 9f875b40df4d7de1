// Checks the disk, the sockets and the processes of this node. Each call may hang, so it belongs
// into a BackgroundTask.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace fluxpg::daemon {

// Changes the directory's time and waits until the disk has that, which needs no room and leaves no
// file. Returns the error, or "".
std::string write_through(const std::string& directory);
// How many sectors the device under the directory has written; 0: unknown.
std::uint64_t sectors_written(const std::string& directory);
// The error in a file of database/patroni/fluxpg_patroni/last_settings.py; "": there is none.
std::string refusal_in(const std::string& file);
// True if a server reacts within 5 s to a request for TLS. PostgreSQL needs no lock and no free
// session for that.
// `host` is an IPv4 address, or the directory of the socket.
bool answers_tls_request(const std::string& host, std::uint16_t port);

struct ProcessState {
  int pid = 0;
  int parent = 0;
  std::string program;
  bool stopped = false;
  std::uint64_t ticks = 0;  // of processor time, in hundredths of a second
  bool works = false;       // it runs, or waits for a processor or a disk
};
std::vector<ProcessState> all_processes();
// Such as "postgres: shop: checkpointer".
std::string title_of(int pid);

}  // namespace fluxpg::daemon
