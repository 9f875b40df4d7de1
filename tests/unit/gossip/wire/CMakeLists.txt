fluxpg_test(gossip_wire_test unit
  LINK fluxpg_gossip_wire fluxpg_msgpack
  SOURCES samples.cpp newer_version.cpp codec_test.cpp versions_test.cpp)
target_compile_definitions(gossip_wire_test PRIVATE FLUXPG_GOLDEN="${PROJECT_SOURCE_DIR}/tests/golden/wire")
