// Reads and writes the messages of PostgreSQL's protocol.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "database/router/core/protocol.hpp"

namespace fluxpg::router {

using Bytes = std::string_view;

// The type of a message, and its length.
constexpr std::size_t kHeader = 5;
// Of a message or a unit. Larger ones pass in pieces.
constexpr std::size_t kLargestHeld = 1 << 20;

struct Message {
  char type = 0;
  std::size_t size = 0;  // with the header
  Bytes bytes;           // what has arrived of it

  bool is_whole() const { return bytes.size() == size; }
  // True once there is no point in waiting for more.
  bool can_be_read() const { return is_whole() || bytes.size() >= kLargestHeld; }
  Bytes body() const { return bytes.substr(kHeader); }
};
// nullopt until its header has arrived.
std::optional<Message> first_message(Bytes input);
// nullopt until all of it has arrived.
std::optional<Message> first_whole_message(Bytes input);

// Takes the fields of a message one after the other. Past the end it gives zeros and empty texts.
class Reader {
 public:
  explicit Reader(Bytes input) : rest_(input) {}
  Bytes bytes(std::size_t size);
  std::uint64_t number(std::size_t size);
  char letter() { return static_cast<char>(number(1)); }
  Bytes text();
  Bytes rest() const { return rest_; }

 private:
  Bytes rest_;
};

// Appends one message, whose length is right after each step.
class Writer {
 public:
  Writer(std::string& to, char type);
  Writer& bytes(Bytes more);
  Writer& number(std::uint64_t value, std::size_t size);
  Writer& letter(char value) { return bytes({&value, 1}); }
  // Counts so many bytes that the caller will send after this part. It must be the last step.
  void leave_open(std::size_t size);
  Writer& text(Bytes value) { return bytes(value).letter(0); }

 private:
  std::string& to_;
  std::size_t length_at_;
};

// The value of this parameter among those of a startup packet; empty if it is missing.
Bytes parameter_in(Bytes parameters, Bytes name);

// Begins a handover of the router's own. It drops the session's unnamed statement.
Writer begin_handover(std::string& to, HandoverKind kind, bool is_answered = false);
bool announces_handover(const Message& message);

// The parts of a handover from the pool.
struct PoolHandover {
  explicit PoolHandover(const Message& message);
  char kind = 0;
  std::int64_t muted = 0;
  Bytes entries;  // as far as they have arrived
};

struct Entry {
  Bytes key;
  std::optional<Bytes> value;  // nullopt: it is removed
};
Entry read_entry(Reader& entries);
void write_entry(Writer& handover, const Entry& entry);

// Appends this Parse message in a form that gets no answer.
void parse_again(std::string& to, Bytes parse);

// A connection that the core opens and closes.
struct Link {
  std::uint64_t number = 0;  // another one for each connection; 0: it is closed
  std::string out;

  bool is_open() const { return number != 0; }
  void open();
  void close();

 private:
  std::uint64_t opened_ = 0;
};

// Erases the first bytes, and gives the memory of a large message back.
void drop_front(std::string& buffer, std::size_t size);

}  // namespace fluxpg::router
