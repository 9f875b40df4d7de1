fluxpg_module(fluxpg_health cluster_view.cpp diagnosis.cpp dump_keeper.cpp dump_shelf.cpp own_cores.cpp ports.cpp room.cpp traffic_meter.cpp wear.cpp)
target_link_libraries(fluxpg_health PUBLIC fluxpg_interface)
