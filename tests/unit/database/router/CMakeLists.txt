fluxpg_test(router_test quick LINK fluxpg_router_core SOURCES caches_test.cpp clock_test.cpp lease_test.cpp local_state_test.cpp
            random_units_test.cpp round_trips_test.cpp session_test.cpp transaction_test.cpp)
