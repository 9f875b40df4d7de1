// Expected<T, E> holds a result or an error.
#pragma once

#include <expected>

namespace fluxpg {

template <class T, class E>
using Expected = std::expected<T, E>;
using std::unexpected;

}  // namespace fluxpg
