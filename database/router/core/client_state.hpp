// What a local read needs of a client's state.
#pragma once

#include <map>

#include "database/router/core/wire.hpp"

namespace fluxpg::router {

class ClientState {
 public:
  static constexpr std::size_t kMostBytes = 2 << 20;
  struct Entry {
    std::string value;
    std::uint64_t version = 0;  // another one for each value; never 0
  };

  static std::string key_of(Bytes statement) { return KEY_STATEMENT + std::string(statement); }

  // nullopt removes the entry.
  void put(Bytes key, std::optional<Bytes> value);
  // Returns the number of answers that the primary will hold back.
  std::int64_t take_handover(const Message& message);
  const Entry* find(Bytes key) const;
  // Of a prepared statement, or of the unnamed one. Empty if it is not known.
  Bytes text_of(Bytes statement) const;
  std::size_t size() const { return entries_.size(); }
  std::size_t bytes() const { return bytes_ + unnamed.size(); }

  std::string unnamed;  // its Parse message

 private:
  std::map<std::string, Entry, std::less<>> entries_;
  std::size_t bytes_ = 0;
  std::uint64_t versions_ = 0;
};

// What a message of the client does with a prepared statement.
struct Use {
  enum class Kind : std::uint8_t {
    kNone,
    kMakes,
    kDrops,
    kNeeds
  };
  Kind kind = Kind::kNone;
  Bytes statement = {};  // empty: the unnamed one

  bool replaces_unnamed() const {
    return statement.empty() && (kind == Kind::kMakes || kind == Kind::kDrops);
  }
  bool needs_unnamed() const { return statement.empty() && kind == Kind::kNeeds; }
};
Use use_by(const Message& message);

}  // namespace fluxpg::router
