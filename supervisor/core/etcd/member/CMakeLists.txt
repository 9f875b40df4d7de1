fluxpg_module(fluxpg_member etcd_maintenance.cpp etcd_member.cpp healed_cut.cpp leave.cpp)
target_link_libraries(fluxpg_member PUBLIC fluxpg_bootstrap fluxpg_recovery)
