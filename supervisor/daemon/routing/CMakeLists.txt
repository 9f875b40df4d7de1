fluxpg_module(fluxpg_routing change_rules.cpp client_watch.cpp hold_socket.cpp own_server.cpp planned_changes.cpp pool_process.cpp
  pool_rules.cpp pool_server.cpp route_rules.cpp routing.cpp vanished_clients.cpp)
target_link_libraries(fluxpg_routing PUBLIC fluxpg_service PRIVATE fluxpg_report nlohmann_json::nlohmann_json)
