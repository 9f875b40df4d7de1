// Answers fluxpgctl on a unix socket. Limits keep slow or faulty clients from blocking the daemon
// or filling its memory.
#pragma once

#include <poll.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/descriptor.hpp"
#include "base/expected.hpp"
#include "base/time.hpp"
#include "supervisor/daemon/output/status/status_protocol.hpp"

namespace fluxpg::daemon {

class StatusSocket {
 public:
  using Handler = std::function<StatusReply(const StatusRequest&)>;

  static constexpr std::size_t kMaxClients = 16;  // one more closes the oldest connection
  // From connecting to the last byte of the answer.
  static constexpr Duration kClientDeadline = seconds(5);

  // Replaces the socket file of a daemon that has ended. Returns an error if another daemon still
  // answers on it.
  static Expected<std::unique_ptr<StatusSocket>, std::string> open(const std::string& path,
                                                                   Handler handler);
  ~StatusSocket();
  StatusSocket(const StatusSocket&) = delete;
  StatusSocket& operator=(const StatusSocket&) = delete;

  std::vector<pollfd> waits() const;
  TimePoint next_deadline() const;
  // Accepts clients, reads requests and writes answers, as far as that is possible without waiting.
  void drive(TimePoint now);
  std::size_t clients() const { return clients_.size(); }

 private:
  struct Client {
    Descriptor socket;
    TimePoint deadline;
    std::string in = {};
    std::string out = {};  // the rest of the answer; empty: the request is not complete yet
  };
  StatusSocket(Descriptor fd, std::string path, Handler handler)
      : fd_(std::move(fd)), path_(std::move(path)), handler_(std::move(handler)) {}
  void accept_all(TimePoint now);
  // These two return false if the connection is to be closed.
  bool read_some(int fd, Client& client);
  bool write_some(int fd, Client& client);

  Descriptor fd_;
  std::string path_;
  Handler handler_;
  std::map<int, Client> clients_;
};

}  // namespace fluxpg::daemon
