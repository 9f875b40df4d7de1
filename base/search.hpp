// Searches in containers without iterators, and in lists of types.
#pragma once

#include <algorithm>
#include <concepts>

namespace fluxpg {

// The first element for which `matches` is true. nullptr: there is none.
template <class Range, class Predicate>
auto* find_where(Range& range, Predicate matches) {
  const auto found = std::ranges::find_if(range, matches);
  return found == range.end() ? nullptr : &*found;
}

template <class Range, class Value>
bool contains(const Range& range, const Value& value) {
  return std::ranges::find(range, value) != range.end();
}

template <class Type, class... Types>
concept OneOf = (std::same_as<Type, Types> || ...);
}  // namespace fluxpg
