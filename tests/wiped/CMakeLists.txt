fluxpg_test(wiped_test sim TIMEOUT 600 LINK fluxpg_faults SOURCES moved_volumes_test.cpp)
