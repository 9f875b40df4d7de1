fluxpg_test(flux_api_test quick LINK fluxpg_flux_api_front fluxpg_discovery fluxpg_http SOURCES model_test.cpp front_test.cpp)
fluxpg_test(mock_flux_api_test core FIXED_PORTS SOURCES program_test.cpp)
add_dependencies(mock_flux_api_test mock-flux-api)
