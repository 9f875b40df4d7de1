fluxpg_module(fluxpg_flux_api state.cpp model.cpp)
target_link_libraries(fluxpg_flux_api PUBLIC fluxpg_base PRIVATE nlohmann_json::nlohmann_json)

fluxpg_module(fluxpg_flux_api_front front.cpp)
target_link_libraries(fluxpg_flux_api_front PUBLIC fluxpg_flux_api PRIVATE fluxpg_microhttpd Threads::Threads)

fluxpg_program(mock-flux-api main.cpp)
target_link_libraries(mock-flux-api PRIVATE fluxpg_flux_api_front CLI11::CLI11)
