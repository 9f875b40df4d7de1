fluxpg_test(logs_test unit LINK fluxpg_logs SOURCES relay_test.cpp)
