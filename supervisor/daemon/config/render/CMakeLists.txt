fluxpg_module(fluxpg_render etcd.cpp haproxy.cpp hosts.cpp patroni.cpp postgresql.cpp yaml.cpp)
target_link_libraries(fluxpg_render PUBLIC fluxpg_interface PRIVATE yaml-cpp::yaml-cpp)

# Apart from the pure room: making a key needs randomness, which OpenSSL takes from the system.
fluxpg_module(fluxpg_certificates certificates.cpp)
target_link_libraries(fluxpg_certificates PUBLIC fluxpg_base PRIVATE OpenSSL::Crypto)
