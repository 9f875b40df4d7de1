fluxpg_test(gossip_net_test unit
  LINK fluxpg_gossip_net fluxpg_gossip_wire fluxpg_msgpack cppzmq
  SOURCES keys_test.cpp routes_test.cpp transport_test.cpp loss_test.cpp sockets_test.cpp security_test.cpp versions_test.cpp
          ../wire/newer_version.cpp)
