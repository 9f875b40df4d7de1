fluxpg_module(fluxpg_doctor doctor.cpp machine.cpp network.cpp redaction.cpp)
target_link_libraries(fluxpg_doctor PUBLIC fluxpg_ctl fluxpg_config PRIVATE fluxpg_discovery_poll fluxpg_report fluxpg_version
  nlohmann_json::nlohmann_json Threads::Threads)
