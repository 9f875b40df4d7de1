fluxpg_test(gossip_wire_test quick
  LINK fluxpg_gossip_net fluxpg_gossip_wire fluxpg_msgpack cppzmq
  SOURCES wire/samples.cpp wire/newer_version.cpp wire/codec_test.cpp wire/versions_test.cpp net/keys_test.cpp net/routes_test.cpp
          net/transport_test.cpp net/loss_test.cpp net/sockets_test.cpp net/security_test.cpp net/versions_test.cpp)
