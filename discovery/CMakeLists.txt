fluxpg_module(fluxpg_discovery agreement.cpp types.cpp document.cpp parse.cpp listing.cpp own_address.cpp schedule.cpp node_list.cpp
  history.cpp node_lookup.cpp own_entry.cpp specification.cpp)
target_link_libraries(fluxpg_discovery PUBLIC fluxpg_base PRIVATE nlohmann_json::nlohmann_json)

fluxpg_module(fluxpg_discovery_poll poll.cpp)
target_link_libraries(fluxpg_discovery_poll PUBLIC fluxpg_discovery PRIVATE fluxpg_http)
