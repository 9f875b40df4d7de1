fluxpg_module(fluxpg_repair first_aid.cpp ladder.cpp repair.cpp room_keeper.cpp sound_copy.cpp way_back.cpp)
target_link_libraries(fluxpg_repair PUBLIC fluxpg_health fluxpg_observation)
