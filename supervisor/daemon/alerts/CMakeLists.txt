fluxpg_module(fluxpg_alerts alerter.cpp alerts_service.cpp message.cpp notice.cpp own_view.cpp turn.cpp webhook.cpp)
target_link_libraries(fluxpg_alerts PUBLIC fluxpg_events PRIVATE fluxpg_report nlohmann_json::nlohmann_json)
