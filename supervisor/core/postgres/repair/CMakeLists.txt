fluxpg_module(fluxpg_repair first_aid.cpp ladder.cpp repair.cpp sound_copy.cpp)
target_link_libraries(fluxpg_repair PUBLIC fluxpg_health fluxpg_observation)
