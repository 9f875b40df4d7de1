# Shared with fluxpgctl.
fluxpg_module(fluxpg_status_protocol status_protocol.cpp status_messages.cpp)
target_link_libraries(fluxpg_status_protocol PUBLIC fluxpg_base PRIVATE nlohmann_json::nlohmann_json)

fluxpg_module(fluxpg_status leave_answers.cpp status_answers.cpp status_socket.cpp)
target_link_libraries(fluxpg_status PUBLIC fluxpg_platform fluxpg_status_protocol PRIVATE
  fluxpg_report nlohmann_json::nlohmann_json)
