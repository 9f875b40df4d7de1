fluxpg_module(fluxpg_observation attestation.cpp database_choice.cpp duplicate_ids.cpp eligibility.cpp etcd_view.cpp
  last_known_voters.cpp observation.cpp observer.cpp)
target_link_libraries(fluxpg_observation PUBLIC fluxpg_interface fluxpg_wording)
