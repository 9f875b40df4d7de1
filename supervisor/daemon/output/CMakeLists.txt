# Shared with fluxpgctl.
fluxpg_module(fluxpg_status_protocol status/event.cpp status/status_messages.cpp status/status_protocol.cpp status/timeline.cpp)
target_link_libraries(fluxpg_status_protocol PUBLIC fluxpg_files PRIVATE fluxpg_report nlohmann_json::nlohmann_json)

fluxpg_module(fluxpg_output alerts/alerter.cpp alerts/alerts.cpp alerts/message.cpp alerts/notice.cpp alerts/webhook.cpp
  events/chronicler.cpp events/events.cpp events/journal.cpp
  events/kept_file.cpp events/primary_changes.cpp events/problems.cpp logs/log_relay.cpp logs/logs.cpp
  logs/routine.cpp logs/wait_log.cpp logs/wording.cpp metrics/gauges.cpp metrics/metrics.cpp
  status/orders.cpp status/status_answers.cpp status/status_socket.cpp)
target_link_libraries(fluxpg_output PUBLIC fluxpg_clients fluxpg_report fluxpg_status_protocol fluxpg_view PRIVATE fluxpg_http_server
  nlohmann_json::nlohmann_json)
