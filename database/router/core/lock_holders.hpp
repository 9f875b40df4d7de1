// The transactions of this node that have read tables which the primary has not locked for them.
#pragma once

#include <map>
#include <utility>

#include "database/router/core/wire.hpp"

namespace fluxpg::router {

class LockHolders {
 public:
  // One session's place in the list.
  class Place {
   public:
    explicit Place(LockHolders& all) : all_(all) {}
    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;
    ~Place() { leave(); }

    void enter(Bytes database);
    void leave();
    bool is_asked_to_move() const;

    // Asks all other holders in that database to move. Later ones are not waited for.
    void ask_others(Bytes database);
    bool waits_for_others(Bytes database) const;

   private:
    LockHolders& all_;
    std::uint64_t number_ = 0;  // 0: it is not in the list
    std::uint64_t last_asked_ = 0;
  };

  bool is_empty() const { return holders_.empty(); }
  // True once after each change that another session must act on.
  bool take_news() { return std::exchange(has_news_, false); }

 private:
  struct Holder {
    std::string database;
    bool is_asked = false;
  };
  std::map<std::uint64_t, Holder> holders_;
  std::uint64_t last_number_ = 0;
  bool has_news_ = false;
};

}  // namespace fluxpg::router
