fluxpg_module(fluxpg_scenario library.cpp load.cpp words.cpp events.cpp observations.cpp read_text.cpp parse.cpp scenario_runner.cpp storm.cpp)
target_link_libraries(fluxpg_scenario PUBLIC fluxpg_base PRIVATE yaml-cpp::yaml-cpp)
