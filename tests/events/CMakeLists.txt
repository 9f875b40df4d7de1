fluxpg_test(events_test unit LINK fluxpg_alerts fluxpg_ctl SOURCES alerter_test.cpp chronicler_test.cpp journal_test.cpp webhook_test.cpp)
