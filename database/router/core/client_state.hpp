// A client's newest state, and what each of the two servers lacks of it.
#pragma once

#include <map>

#include "database/router/core/wire.hpp"

namespace fluxpg::router {

class ClientState {
 public:
  static constexpr std::size_t kMostBytes = 2 << 20;

  static std::string key_of(Bytes statement) { return KEY_STATEMENT + std::string(statement); }

  // ---- What the pool and the primary have exchanged ----
  void take_handover(const Message& message);
  void primary_changed(const Entry& entry);
  // The entry was too large to be read.
  void lose(Bytes key);
  void primary_has_all_statements() { is_partial_ = false; }
  void primary_discarded_plans();

  // ---- What the standby has done ----
  bool has_room_for(std::size_t entries, std::size_t bytes) const;
  void standby_changed(const Entry& entry);
  // It has changed that entry in a unit whose answer was dropped.
  void standby_must_undo(Bytes key) { outdated_at_standby_[std::string(key)] = true; }
  // Its session is new, or has another client's state.
  void standby_lacks_all();
  void standby_is_updated();

  // ---- Updates, as messages.h describes them ----
  // With the ReadFlags before it.
  void write_for_standby(Writer& handover) const;
  bool primary_is_behind() const { return !outdated_at_primary_.empty() || !transaction.empty(); }
  // The transaction is the primary's from then on.
  void give_to_primary(Writer& handover);
  void give_entries_to_primary(Writer& handover);
  void send_to_primary_again(Bytes key) { outdated_at_primary_[std::string(key)] = true; }

  std::optional<Bytes> find(Bytes key) const;
  // False if the client may have statements or sequences that find() does not know.
  bool is_complete() const { return !is_partial_ && !has_lost_; }
  // Of a prepared statement, or of the unnamed one.
  std::optional<Bytes> text_of(Bytes statement) const;
  std::size_t bytes() const { return bytes_ + unnamed.size() + transaction.size(); }

  // `types` is the body of the ParameterDescription that the client has got for it.
  void fix_types_of_unnamed(Bytes types);

  std::string unnamed;      // its Parse message
  std::string transaction;  // the record of one that the primary does not know of

 private:
  // The keys whose entry differs at a server, and for each whether that server has one at all.
  using Outdated = std::map<std::string, bool, std::less<>>;

  void put(const Entry& entry, Outdated& at_other_server);
  void write_entries(Writer& handover, const Outdated& outdated) const;

  std::map<std::string, std::string, std::less<>> entries_;
  std::size_t bytes_ = 0;
  bool is_partial_ = false;  // the pool has statements that it has not delivered
  bool has_lost_ = false;    // an entry was too large to be kept

  Outdated outdated_at_primary_;
  Outdated outdated_at_standby_;
  bool standby_lacks_all_ = true;
  std::uint64_t caches_at_standby_ = 0;  // the ReadFlags for those that are outdated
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

// The text of a Query or a Parse.
std::optional<Bytes> text_in(const Message& message);
// That, or the text of the prepared statement that the message needs.
std::optional<Bytes> text_for(const Message& message, const ClientState& state);

}  // namespace fluxpg::router
