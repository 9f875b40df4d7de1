fluxpg_test(router_test unit LINK fluxpg_router_core SOURCES lease_test.cpp random_units_test.cpp session_test.cpp)
