// Ends the run at the next step after Ctrl-C or SIGTERM, so that it can clean up.
#pragma once

namespace fluxpg::harness {

// Blocks these signals. Call it before the first thread starts.
void hold_back_signals();
// Throws a Failure with exit code 130 if such a signal has arrived.
void stop_if_interrupted();

}  // namespace fluxpg::harness
