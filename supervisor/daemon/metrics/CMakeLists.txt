fluxpg_module(fluxpg_metrics access.cpp gauges.cpp metrics_service.cpp)
target_link_libraries(fluxpg_metrics PUBLIC fluxpg_service fluxpg_report PRIVATE fluxpg_http_server Threads::Threads)
