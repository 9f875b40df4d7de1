fluxpg_module(fluxpg_observe alerter.cpp alerts_service.cpp chronicler.cpp details.cpp events_service.cpp journal.cpp kept_file.cpp
  logs/assembler.cpp logs/formats.cpp logs/log_relay.cpp logs/logs_service.cpp logs/routine.cpp logs/throttle.cpp logs/wait_log.cpp
  logs/wording.cpp message.cpp metrics_service.cpp missing_fixes.cpp notice.cpp own_view.cpp primary_changes.cpp problems.cpp sender_election.cpp webhook.cpp)
target_link_libraries(fluxpg_observe PUBLIC fluxpg_proxy fluxpg_report PRIVATE fluxpg_http_server nlohmann_json::nlohmann_json Threads::Threads)
