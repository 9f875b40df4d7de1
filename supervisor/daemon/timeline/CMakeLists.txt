# Shared with fluxpgctl.
fluxpg_module(fluxpg_timeline event.cpp timeline.cpp)
target_link_libraries(fluxpg_timeline PUBLIC fluxpg_status_protocol PRIVATE fluxpg_report nlohmann_json::nlohmann_json)
