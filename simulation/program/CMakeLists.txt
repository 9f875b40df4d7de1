set(sources main.cpp commands.cpp compare.cpp conditions.cpp poisson.cpp pool.cpp recorder.cpp report.cpp seeds.cpp)
if(NOT FLUXPG_SANITIZE)
  list(APPEND sources memory.cpp)
endif()
fluxpg_program(fluxpg-sim ${sources})
target_link_libraries(fluxpg-sim PRIVATE fluxpg_faults fluxpg_timeline nlohmann_json::nlohmann_json CLI11::CLI11 Threads::Threads)

# The whole simulator once more, with guards that a run can disable.
foreach(module verdict gossip_core discovery record interface observation ballot membership bootstrap recovery member failover database agent
               policy simulation faults)
  fluxpg_twin(fluxpg_${module})
endforeach()
fluxpg_twin(fluxpg-sim)
