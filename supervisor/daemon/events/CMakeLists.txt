fluxpg_module(fluxpg_events chronicler.cpp details.cpp events_service.cpp journal.cpp kept_file.cpp primary_changes.cpp problems.cpp)
target_link_libraries(fluxpg_events PUBLIC fluxpg_timeline fluxpg_vitals PRIVATE fluxpg_report fluxpg_routing nlohmann_json::nlohmann_json)
