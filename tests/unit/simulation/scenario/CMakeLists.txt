fluxpg_test(scenario_test quick LINK fluxpg_scenario SOURCES parse_test.cpp play_test.cpp hosts_test.cpp storm_test.cpp)

# Each scenario file is a test. It runs in the simulator with its own number of seeds. Every fourth is also a quick test,
# with one seed. One of those runs at a time, so that the short unit tests fill the gaps.
set(count 0)
file(GLOB_RECURSE scenarios CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/simulation/scenario/files/*.yaml)
foreach(scenario ${scenarios})
  file(STRINGS ${scenario} simulated REGEX "^runs: .*sim")
  if(NOT simulated)
    continue()
  endif()
  file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR}/simulation/scenario/files ${scenario})
  string(REPLACE ".yaml" "" name ${name})
  fluxpg_script_test(Scenario.${name} core 300 fluxpg-sim-of-sources run --scenario ${scenario})
  if(count EQUAL 0)
    fluxpg_script_test(FirstSeed.${name} quick 300 fluxpg-sim-of-sources run --scenario ${scenario} --seeds 1)
    if(NOT FLUXPG_SANITIZE)  # there they outlast the unit tests, and would leave a core idle
      set_tests_properties(FirstSeed.${name} PROPERTIES RESOURCE_LOCK simulator)
    endif()
  endif()
  math(EXPR count "(${count} + 1) % 4")
endforeach()

# Wrong scenarios give an exit code and a sentence with the line.
function(refused name code pattern)
  add_test(NAME ScenarioProgram.${name} COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:fluxpg-sim> "-DARGUMENTS=${ARGN}" -DCODE=${code}
    "-DPATTERN=${pattern}" -P ${CMAKE_CURRENT_SOURCE_DIR}/program.cmake)
  set_tests_properties(ScenarioProgram.${name} PROPERTIES LABELS core TIMEOUT 60)
endfunction()
set(bad ${CMAKE_CURRENT_SOURCE_DIR}/bad)
refused(UnmetExpectationFails 1
  "wrong-expectation.yaml:8: expected from 10 s to 60 s: voters 2; seen: voters 3" run --scenario ${bad}/wrong-expectation.yaml --seeds 1)
refused(ForbiddenConditionFails 1 "wrong-expectation.yaml:10: must never happen: not works node-1; seen: node-1: not works"
  run --scenario ${bad}/wrong-expectation.yaml --seeds 1)
refused(UnknownFaultListsKnownOnes 64 "unknown-fault.yaml:5: unknown fault 'host-explodes'; known: .*host-vanishes" run --scenario ${bad}/unknown-fault.yaml)
refused(MissingFileGivesOneSentence 64 "nowhere.yaml:1: the file cannot be read" run --scenario ${bad}/nowhere.yaml)
refused(ReplayPrintsTrace 1 "FAULT host-vanishes" replay --seed 1 --trace --scenario ${bad}/wrong-expectation.yaml)
