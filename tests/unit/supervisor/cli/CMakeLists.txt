fluxpg_test(ctl_test unit LINK fluxpg_status SOURCES ctl_test.cpp)
target_compile_definitions(ctl_test PRIVATE FLUXPGCTL="$<TARGET_FILE:fluxpgctl>")
add_dependencies(ctl_test fluxpgctl)

fluxpg_test(ctl_remote_test unit LINK fluxpg_ctl fluxpg_gossip_wire SOURCES gossip_client_test.cpp view_test.cpp)
target_compile_definitions(ctl_remote_test PRIVATE FLUXPG_SOURCE="${PROJECT_SOURCE_DIR}")
