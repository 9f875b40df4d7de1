fluxpg_test(service_test unit LINK fluxpg_service SOURCES bulletin_board_test.cpp)
