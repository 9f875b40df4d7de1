fluxpg_module(fluxpg_life events.cpp flux_app.cpp life.cpp)
target_link_libraries(fluxpg_life PUBLIC fluxpg_simulation)
target_compile_options(fluxpg_life PRIVATE $<$<CONFIG:Release>:-O1>)
