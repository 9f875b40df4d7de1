// Finds the processes of a container from the host, and enters the container's network.
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "base/time.hpp"

namespace fluxpg::harness {

struct Process {
  pid_t pid = 0;
  char state = '?';                  // 'T': SIGSTOP has stopped it
  std::vector<std::string> command;  // its first words, without folders
  std::string title;                 // the whole first word
  bool is(const std::string& program) const;
};

// `init` is the first process of the container. Empty if the container has ended.
std::vector<Process> processes_of(pid_t init);
std::vector<Process> processes_of(pid_t init, const std::string& program);

// A sentence for failures, because on an overloaded machine a working cluster looks broken.
std::string load_of_machine();

// Moves the calling thread into the container's network. Needs root. False if the container has
// ended.
bool enter_network(pid_t init);

// True if a TCP connection from that container to the address opens in time.
bool connects(pid_t from, const std::string& address, int port,
              Duration deadline = milliseconds(300));

// Sends `count` UDP packets from that container to a port without a listener.
void send_datagrams(pid_t from, const std::string& address, int port, int count);

}  // namespace fluxpg::harness
