fluxpg_module(fluxpg_observation attestation.cpp best_copy.cpp database_choice.cpp duplicate_ids.cpp eligibility.cpp etcd_view.cpp gone.cpp
  last_known_voters.cpp list_relay.cpp observation.cpp observer.cpp omissions.cpp)
target_link_libraries(fluxpg_observation PUBLIC fluxpg_interface fluxpg_wording)
