fluxpg_module(fluxpg_symptoms data_directory.cpp evidence.cpp log_tail.cpp symptom.cpp)
target_link_libraries(fluxpg_symptoms PUBLIC fluxpg_platform PRIVATE nlohmann_json::nlohmann_json)
fluxpg_module(fluxpg_diagnosis diagnosis.cpp)
target_link_libraries(fluxpg_diagnosis PUBLIC fluxpg_service PRIVATE fluxpg_symptoms nlohmann_json::nlohmann_json)
