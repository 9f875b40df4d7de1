// Knows whether a client has state that cannot move to another session.
#pragma once

void pins_begin_session(void);

// From each handover: which pool this session belongs to, and how many of its clients may be
// pinned.
void pins_take_limit(uint32 pool, int32 limit);

bool is_pinned(void);

// For state that nothing takes back. It counts from the end of this transaction on.
void pin_for_good(void);

// After each transaction: finds out whether the client is pinned now. With `has_unreported_state`,
// it is pinned in any case.
void pins_review(bool has_unreported_state);
