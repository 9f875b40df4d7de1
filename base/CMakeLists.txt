fluxpg_module(fluxpg_base ids.cpp endpoint.cpp tcp_listener.cpp tcp_probe.cpp text.cpp)
target_link_libraries(fluxpg_base PRIVATE nlohmann_json::nlohmann_json)

fluxpg_module(fluxpg_tcp_silence tcp_silence.cpp)

fluxpg_module(fluxpg_base64 base64.cpp)
target_link_libraries(fluxpg_base64 PRIVATE PkgConfig::sodium)

add_subdirectory(http)
