fluxpg_test(discovery_test quick LINK fluxpg_discovery fluxpg_discovery_poll fluxpg_http fluxpg_flux_api_front
            SOURCES parse_test.cpp bad_answers_test.cpp parse_fuzz_test.cpp listing_test.cpp own_address_test.cpp schedule_test.cpp poll_test.cpp
                    poll_over_http_test.cpp history_test.cpp)
fluxpg_test(own_list_test quick LINK fluxpg_discovery fluxpg_config SOURCES own_list_test.cpp)
