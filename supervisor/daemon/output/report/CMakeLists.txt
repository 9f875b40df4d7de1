fluxpg_module(fluxpg_report certificate.cpp decision.cpp explain.cpp json.cpp metrics.cpp recover.cpp status.cpp
  tables.cpp text.cpp)
target_link_libraries(fluxpg_report PUBLIC fluxpg_interface fluxpg_base fluxpg_record PRIVATE nlohmann_json::nlohmann_json prometheus-cpp::core)
