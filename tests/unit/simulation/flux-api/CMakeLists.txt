fluxpg_test(flux_api_test unit LINK fluxpg_flux_api_front fluxpg_discovery PkgConfig::httplib Threads::Threads SOURCES model_test.cpp front_test.cpp)
fluxpg_test(mock_flux_api_test native SOURCES program_test.cpp)
add_dependencies(mock_flux_api_test mock-flux-api)
