fluxpg_test(net_keys_test unit LINK fluxpg_keys SOURCES keys_test.cpp)
fluxpg_test(net_routes_test unit LINK fluxpg_gossip_net SOURCES routes_test.cpp)
fluxpg_test(net_transport_test unit LINK fluxpg_gossip_net SOURCES transport_test.cpp)
fluxpg_test(net_loss_test unit LINK fluxpg_gossip_net SOURCES loss_test.cpp)
fluxpg_test(net_sockets_test unit LINK fluxpg_gossip_net cppzmq SOURCES sockets_test.cpp)
fluxpg_test(net_security_test unit LINK fluxpg_gossip_net cppzmq SOURCES security_test.cpp)
fluxpg_test(net_versions_test unit
  LINK fluxpg_gossip_net fluxpg_gossip_wire fluxpg_msgpack
  SOURCES versions_test.cpp ../wire/newer_version.cpp)
