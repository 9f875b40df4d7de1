// Random sequences of operations. They depend only on the seed and the model, never on the clock.
#pragma once

#include "tests/unit/simulation/etcd-model/pair.hpp"

namespace fluxpg::differential {

// Returns a random transaction, read or lease call. Its keys begin with `prefix`.
etcd::Call random_key_call(Random& random, const Pair& pair, const std::string& prefix);

// Sends random calls to a healthy cluster, also some that etcd refuses. Leaves no lease and no
// learner behind.
void quiet_sequence(Pair& pair, std::uint64_t seed, std::size_t hosts);

// Also kills, stops and starts processes, and changes the members. Other sequences cannot use the
// pair afterwards.
void faulty_sequence(Pair& pair, std::uint64_t seed, std::size_t hosts);

}  // namespace fluxpg::differential
