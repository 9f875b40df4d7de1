fluxpg_test(http_client_test quick LINK fluxpg_http fluxpg_test_support SOURCES client_test.cpp limits_test.cpp)
fluxpg_test(http_resolver_test quick LINK fluxpg_http fluxpg_test_support ${CMAKE_DL_LIBS} SOURCES resolver_test.cpp)
