// Every limit for messages. A message that exceeds one is dropped.
#pragma once

#include <cstddef>
#include <cstdint>

namespace fluxpg::wire {

constexpr std::uint64_t kProtocolVersion = 2;

// Bytes of a frame. Longer frames are dropped before they are decoded.
constexpr std::size_t kMaxFrame = 64 * 1024;
// Nested arrays; a Ping needs 7 now, the rest is for new fields.
constexpr std::size_t kMaxDepth = 16;
constexpr std::size_t kMaxList = 1024;  // longest list in any message

// Lengths of texts in bytes. No text may contain control characters.
constexpr std::size_t kMaxName = 64;      // node names, versions, roles, system ids
constexpr std::size_t kMaxToken = 128;    // bootstrap tokens
constexpr std::size_t kMaxAddress = 253;  // the limit of DNS names
constexpr std::size_t kMaxUrl = 512;      // etcd peer URLs
constexpr std::size_t kMaxReason = 512;   // why, reason, outcome

// One part of an answer to fluxpgctl: about as much as a frame has room for.
constexpr std::size_t kMaxStatusLine = 60'000;

constexpr std::size_t kMaxBulletin = 16'000;

// All fields of newer versions in one NodeInfo together. Every node stores them for every member.
constexpr std::size_t kMaxUnknown = 512;

constexpr std::size_t kMaxRumors = 1024;
constexpr std::size_t kMaxLinkRows = 1024;
constexpr std::size_t kMaxLinks = 512;  // in one row
constexpr std::size_t kMaxVoters = 64;
constexpr std::size_t kMaxEvidence = 16;
constexpr std::size_t kMaxFounders = 64;

// A node answers news about itself with the next higher number, so the number must stay far below
// 2^64.
constexpr std::uint64_t kMaxIncarnation = std::uint64_t{1} << 40;

}  // namespace fluxpg::wire
