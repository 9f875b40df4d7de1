fluxpg_module(fluxpg_disk disk_keeper.cpp dump_keeper.cpp dump_retention.cpp nightly_dumps.cpp room.cpp room_keeper.cpp way_back.cpp)
target_link_libraries(fluxpg_disk PUBLIC fluxpg_repair)
