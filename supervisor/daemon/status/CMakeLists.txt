# Shared with fluxpgctl.
fluxpg_module(fluxpg_status_protocol event.cpp round_trips.cpp status_messages.cpp status_protocol.cpp timeline.cpp)
target_link_libraries(fluxpg_status_protocol PUBLIC fluxpg_base PRIVATE fluxpg_report nlohmann_json::nlohmann_json)

fluxpg_module(fluxpg_status gauges.cpp leave_answers.cpp status_answers.cpp status_socket.cpp)
target_link_libraries(fluxpg_status PUBLIC fluxpg_os fluxpg_status_protocol PRIVATE fluxpg_report nlohmann_json::nlohmann_json)
