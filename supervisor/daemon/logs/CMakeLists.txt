fluxpg_module(fluxpg_logs assembler.cpp formats.cpp log_relay.cpp logs_service.cpp routine.cpp throttle.cpp wording.cpp)
target_link_libraries(fluxpg_logs PUBLIC fluxpg_service fluxpg_symptoms PRIVATE nlohmann_json::nlohmann_json Threads::Threads)
