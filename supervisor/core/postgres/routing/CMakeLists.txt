fluxpg_module(fluxpg_routing pool.cpp route_chooser.cpp routing.cpp)
target_link_libraries(fluxpg_routing PUBLIC fluxpg_view PRIVATE fluxpg_tcp_silence)
