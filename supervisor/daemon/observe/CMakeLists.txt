fluxpg_module(fluxpg_observe alerter.cpp alerts_service.cpp assembler.cpp chronicler.cpp details.cpp events_service.cpp formats.cpp
  journal.cpp kept_file.cpp log_relay.cpp logs_service.cpp message.cpp metrics_service.cpp notice.cpp own_view.cpp
  primary_changes.cpp problems.cpp routine.cpp throttle.cpp turn.cpp webhook.cpp wording.cpp)
target_link_libraries(fluxpg_observe PUBLIC fluxpg_proxy fluxpg_report PRIVATE fluxpg_http_server nlohmann_json::nlohmann_json Threads::Threads)
