fluxpg_test(ctl_test quick LINK fluxpg_ctl fluxpg_doctor fluxpg_gossip_wire fluxpg_local_port fluxpg_runtime fluxpg_ui
  SOURCES ctl_test.cpp gossip_client_test.cpp operating_test.cpp round_trips_test.cpp view_test.cpp ui/ui_test.cpp)
add_dependencies(ctl_test fluxpgctl)
