file(GLOB_RECURSE rooms RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CMakeLists.txt)
foreach(room ${rooms})
  get_filename_component(room ${room} DIRECTORY)
  if(room)
    add_subdirectory(${room})
  endif()
endforeach()

# Programs that the scripts of a label run.
foreach(label scenarios sim seeds proof)
  add_dependencies(tests-${label} fluxpg-sim)
endforeach()
add_dependencies(tests-native fluxpgd fluxpgctl mock-flux-api)
if(TARGET fluxpg-harness)
  add_dependencies(tests-harness fluxpg-harness fluxpg-delay fluxpg-router-without-leases)  # the self-test mounts the last into nodes
endif()
add_dependencies(tests-bench fluxpgd fluxpgctl mock-flux-api)

fluxpg_program(fluxpg-router-without-leases support/without_leases.cpp ../database/router/main.cpp ../database/router/socket.cpp)
target_link_libraries(fluxpg-router-without-leases PRIVATE fluxpg_router_core)

# These programs disable the safety rule that FLUXPG_MUTANT names. sim/mutants.py checks that some test needs each rule.
add_library(fluxpg_disabled_guard OBJECT support/disabled_guard.cpp ${PROJECT_SOURCE_DIR}/simulation/sim/mutants.cpp)
fluxpg_target(fluxpg_disabled_guard)
foreach(test router_test health_test supervisor_test gossip_core_test verdict_test discovery_test)
  target_link_libraries(${test} PRIVATE fluxpg_disabled_guard)
  add_dependencies(tests-proof ${test})
endforeach()
# The simulator has the list of mutants already.
target_sources(upgrade_test PRIVATE support/disabled_guard.cpp)
add_dependencies(tests-proof upgrade_test)
target_sources(life_test PRIVATE support/disabled_guard.cpp)
add_dependencies(tests-proof life_test)
