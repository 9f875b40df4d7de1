file(GLOB rooms LIST_DIRECTORIES true RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/*)
foreach(room ${rooms})
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${room}/CMakeLists.txt)
    add_subdirectory(${room})
  endif()
endforeach()

# Programs that the scripts of a label run.
add_dependencies(tests-sim fluxpg-sim)
add_dependencies(tests-seeds fluxpg-sim)
add_dependencies(tests-proof fluxpg-sim fluxpg-sim-mutants)
add_dependencies(tests-native fluxpgd fluxpgctl mock-flux-api)
if(TARGET fluxpg-harness)
  add_dependencies(tests-harness fluxpg-harness)
  add_dependencies(tests-harness-short fluxpg-harness)
endif()
add_dependencies(tests-bench adapter_bench fluxpg-sim fluxpgd fluxpgctl mock-flux-api)

# The same unit tests with safety rules that can be disabled. sim/mutants.py checks that some test needs each rule.
add_library(fluxpg_disabled_guard OBJECT support/disabled_guard.cpp ${PROJECT_SOURCE_DIR}/simulation/sim/mutants.cpp)
fluxpg_target(fluxpg_disabled_guard)
target_compile_definitions(fluxpg_disabled_guard PRIVATE FLUXPG_MUTANTS)
fluxpg_twin(fluxpg_discovery_poll)
foreach(test supervisor_test gossip_core_test verdict_test discovery_test)
  target_compile_definitions(${test} PRIVATE FLUXPG_MUTANTS)  # for guards in headers; only the twin can disable one
  fluxpg_twin(${test} RELINK)
  target_link_libraries(${test}-mutants PRIVATE fluxpg_disabled_guard)
  add_dependencies(tests-proof ${test}-mutants)
endforeach()
