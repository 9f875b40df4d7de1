fluxpg_module(fluxpg_interface dumps.cpp effects.cpp findings.cpp
  life_cycle.cpp majority_loss.cpp node_state.cpp quorum.cpp)
target_link_libraries(fluxpg_interface PUBLIC fluxpg_record fluxpg_verdict fluxpg_gossip_core
  fluxpg_discovery fluxpg_etcd_types fluxpg_base)
