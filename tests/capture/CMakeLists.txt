fluxpg_test(capture_test unit LINK fluxpg_capture SOURCES slots_test.cpp)
