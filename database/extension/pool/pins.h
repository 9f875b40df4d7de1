// Knows whether a client has state that cannot move to another session.
#pragma once

// Whether the pool lacks a part of the client's state.
typedef enum {
  UNREPORTED_NOTHING,
  UNREPORTED_FOR_NOW,  // because of another session's lock
  UNREPORTED_TOO_LARGE,
} Unreported;

void pins_begin_session(void);

// From each handover: which pool this session belongs to, and how many of its clients may be
// pinned.
void pins_take_limit(uint32 pool, int32 limit);

uint32 id_of_pool(void);
bool is_pinned(void);

// For state that nothing takes back. It counts from the end of this transaction on.
void pin_for_good(void);
bool has_lasting_pin(void);

// After each transaction: finds out whether the client is pinned now.
void pins_review(Unreported unreported);

// Once the client has its answer: ends it if that review has found no pin left for it.
void pins_enforce_limit(void);
