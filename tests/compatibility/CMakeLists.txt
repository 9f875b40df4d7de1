fluxpg_test(compatibility_test unit
  LINK fluxpg_gossip_wire fluxpg_keys fluxpg_msgpack fluxpg_platform fluxpg_report nlohmann_json::nlohmann_json
  SOURCES ../gossip-wire/newer_version.cpp ../gossip-wire/samples.cpp ../record/samples.cpp ../report/snapshots.cpp
          output_test.cpp stored_test.cpp)
target_compile_definitions(compatibility_test PRIVATE SOURCE_DIR="${PROJECT_SOURCE_DIR}")
