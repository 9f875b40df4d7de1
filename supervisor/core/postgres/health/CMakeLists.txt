fluxpg_module(fluxpg_health diagnosis.cpp judge.cpp own_cores.cpp page_mending.cpp ports.cpp traffic_meter.cpp)
target_link_libraries(fluxpg_health PUBLIC fluxpg_view)
