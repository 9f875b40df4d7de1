fluxpg_module(fluxpg_chart axis.cpp chart.cpp fault_text.cpp labels.cpp looks.cpp page.cpp text.cpp timeline.cpp)
target_link_libraries(fluxpg_chart PUBLIC fluxpg_base)
