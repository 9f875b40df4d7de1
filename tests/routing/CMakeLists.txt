fluxpg_test(routing_test unit LINK fluxpg_routing SOURCES rules_test.cpp vanished_clients_test.cpp)
