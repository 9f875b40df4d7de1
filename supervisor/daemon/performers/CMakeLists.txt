fluxpg_module(fluxpg_performers core_sharing.cpp disk/disk_limits.cpp disk/dump_tasks.cpp disk/freeing_space.cpp etcd/etcd_process.cpp
  performers.cpp postgres/database_aside.cpp postgres/hosts_writer.cpp postgres/page_mender.cpp postgres/patroni_process.cpp
  postgres/upgrade_steps.cpp postgres/wal_receiver.cpp proxy/client_routes.cpp proxy/haproxy_process.cpp proxy/own_certificate.cpp
  proxy/planned_stop.cpp proxy/pool_files.cpp proxy/pool_process.cpp proxy/pool_role.cpp proxy/router_process.cpp variables/roles.cpp
  variables/scram.cpp variables/secret_keeper.cpp)
target_link_libraries(fluxpg_performers PUBLIC fluxpg_clients PRIVATE fluxpg_base64 fluxpg_render yaml-cpp::yaml-cpp
  nlohmann_json::nlohmann_json OpenSSL::Crypto PostgreSQL::PostgreSQL)
