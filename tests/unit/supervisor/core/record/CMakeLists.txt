fluxpg_test(record_test unit LINK fluxpg_record nlohmann_json::nlohmann_json SOURCES samples.cpp json_test.cpp malformed_test.cpp
  patroni_cluster_test.cpp patroni_config_test.cpp)
target_compile_definitions(record_test PRIVATE GOLDEN_DIR="${PROJECT_SOURCE_DIR}/tests/golden")
