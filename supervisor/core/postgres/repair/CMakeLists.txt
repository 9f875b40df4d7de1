fluxpg_module(fluxpg_repair first_aid.cpp repair.cpp)
target_link_libraries(fluxpg_repair PUBLIC fluxpg_observation)
