fluxpg_test(gossip_core_test quick
  LINK fluxpg_gossip_core fluxpg_gossip_wire fluxpg_msgpack
  SOURCES parts_test.cpp detection_test.cpp membership_test.cpp network.cpp ../wire/newer_version.cpp)
# Whole clusters with hundreds of seeds; takes 10 s of CPU time.
fluxpg_test(gossip_network_test core SIMULATES TIMEOUT 120
  LINK fluxpg_gossip_core fluxpg_gossip_wire fluxpg_msgpack
  SOURCES network.cpp ../wire/newer_version.cpp network_test.cpp)
