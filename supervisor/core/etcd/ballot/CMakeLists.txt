fluxpg_module(fluxpg_ballot collector.cpp etcd_relay.cpp responder.cpp)
target_link_libraries(fluxpg_ballot PUBLIC fluxpg_observation)
