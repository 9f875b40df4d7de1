fluxpg_test(text_test quick LINK fluxpg_base SOURCES text_test.cpp)
