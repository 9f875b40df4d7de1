fluxpg_module(fluxpg_view cluster_view.cpp describe.cpp nodes.cpp own_report.cpp)
target_link_libraries(fluxpg_view PUBLIC fluxpg_observation)
