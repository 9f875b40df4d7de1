fluxpg_test(own_list_test unit LINK fluxpg_discovery fluxpg_config SOURCES own_list_test.cpp)
