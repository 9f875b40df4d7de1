fluxpg_module(fluxpg_capture capture.cpp slots.cpp)
target_link_libraries(fluxpg_capture PUBLIC fluxpg_service PRIVATE nlohmann_json::nlohmann_json)
