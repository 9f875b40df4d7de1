fluxpg_module(fluxpg_base ids.cpp endpoint.cpp tcp_probe.cpp)

fluxpg_module(fluxpg_tcp_silence tcp_silence.cpp)

fluxpg_module(fluxpg_base64 base64.cpp)
target_link_libraries(fluxpg_base64 PRIVATE PkgConfig::sodium)

add_subdirectory(http)
