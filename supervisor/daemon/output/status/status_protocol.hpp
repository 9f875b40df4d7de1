// Writes and reads the requests of fluxpgctl and the answers of the daemon. Each is one line of
// JSON.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace fluxpg::daemon {

constexpr std::size_t kMaxRequestBytes = 4096;
constexpr std::size_t kMaxReplyBytes = 8 << 20;
// StatusReply::exit of a leave in progress; fluxpgctl then asks again.
constexpr int kUnderWay = 75;

struct StatusRequest {
  std::string verb;  // such as "status" or "explain"
  std::vector<std::string> args;
  bool json = false;
  std::size_t width = 100;  // columns of the caller's terminal, 40 to 400
  bool color = false;
  bool operator==(const StatusRequest&) const = default;
};

// True for requests that only show something. A client with the reader key may make no others.
bool only_reads(const StatusRequest& request);

struct StatusReply {
  int exit = 0;      // exit code of fluxpgctl
  std::string body;  // printed to standard output, or to standard error if `exit` is 4 or more
  bool operator==(const StatusReply&) const = default;
};

// to_line returns a line with its newline. The functions that read a line take it with or without.
std::string to_line(const StatusRequest& request);
std::string to_line(const StatusReply& reply);
std::optional<StatusRequest> request_from_line(const std::string& line);
std::optional<StatusReply> reply_from_line(const std::string& line);

}  // namespace fluxpg::daemon
