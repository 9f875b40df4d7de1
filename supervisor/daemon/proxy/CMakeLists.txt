fluxpg_module(fluxpg_proxy certificate_pair.cpp connection_watch.cpp dead_connections.cpp haproxy_process.cpp haproxy_socket.cpp
  hold_socket.cpp own_certificate.cpp planned_stop.cpp pool.cpp pool_process.cpp pool_rules.cpp pool_server.cpp route_rules.cpp
  router_counts.cpp router_process.cpp routing.cpp tcp_connections.cpp trust.cpp
  placement/formats.cpp placement/placement_service.cpp placement/read_shares.cpp)
target_link_libraries(fluxpg_proxy PUBLIC fluxpg_postgres fluxpg_tcp_silence PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto)
