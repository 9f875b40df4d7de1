fluxpg_test(compatibility_test quick
  LINK fluxpg_gossip_wire fluxpg_keys fluxpg_msgpack fluxpg_runtime fluxpg_os fluxpg_report nlohmann_json::nlohmann_json
  SOURCES ../unit/gossip/wire/newer_version.cpp ../unit/gossip/wire/samples.cpp ../unit/supervisor/core/record/samples.cpp ../unit/supervisor/daemon/output/status/snapshots.cpp
          output_test.cpp stored_test.cpp)
