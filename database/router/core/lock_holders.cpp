// On one PostgreSQL, ALTER TABLE waits for each open transaction that has read the table. The
// primary knows nothing of a local one. So before such a statement of this node goes there, the
// node's local transactions move, and take their locks along. Those of other nodes cannot be asked.
#include "database/router/core/lock_holders.hpp"

#include <algorithm>

namespace fluxpg::router {

void LockHolders::Place::enter(Bytes database) {
  if (number_ != 0)
    return;
  number_ = ++all_.last_number_;
  all_.holders_[number_].database = database;
}

void LockHolders::Place::leave() {
  if (is_asked_to_move())
    all_.has_news_ = true;
  all_.holders_.erase(std::exchange(number_, 0));
}

bool LockHolders::Place::is_asked_to_move() const {
  const auto own = all_.holders_.find(number_);
  return own != all_.holders_.end() && own->second.is_asked;
}

void LockHolders::Place::ask_others(Bytes database) {
  last_asked_ = all_.last_number_;
  for (auto& [number, holder] : all_.holders_) {
    if (number == number_ || holder.database != database)
      continue;
    holder.is_asked = true;
    all_.has_news_ = true;
  }
}

bool LockHolders::Place::waits_for_others(Bytes database) const {
  const auto is_other = [this, database](const auto& each) {
    return each.first != number_ && each.second.database == database;
  };
  return std::any_of(all_.holders_.begin(), all_.holders_.upper_bound(last_asked_), is_other);
}

}  // namespace fluxpg::router
