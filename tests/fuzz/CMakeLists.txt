set(fuzzers api codec router settings state status)

if(NOT FLUXPG_FUZZ)
  # libFuzzer needs clang, and all code with instrumentation. So the project is configured once more, in build/fuzz.
  set(folder ${CMAKE_BINARY_DIR}/fuzz)
  add_custom_target(fuzzers USES_TERMINAL VERBATIM
    COMMAND ${CMAKE_COMMAND} -S ${PROJECT_SOURCE_DIR} -B ${folder} -G Ninja --log-level=WARNING -DFLUXPG_FUZZ=ON
            -DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_BUILD_TYPE=Release -DFLUXPG_SANITIZE=fuzzer-no-link,address,undefined,float-cast-overflow
            "-DCMAKE_CXX_FLAGS_RELEASE=-O1 -gline-tables-only -D_GLIBCXX_ASSERTIONS"
    COMMAND ${CMAKE_COMMAND} --build ${folder} --target fuzzers)
  add_dependencies(tests-weekly fuzzers)

  foreach(name ${fuzzers})
    fluxpg_script_test(Fuzz.${name} weekly 300 ${CMAKE_CURRENT_SOURCE_DIR}/fuzz.py --build ${folder} ${name})
    set_tests_properties(Fuzz.${name} PROPERTIES PROCESSORS 2)
  endforeach()

  # Each change compiles the fuzzers' sources, so that a changed parser cannot break them unnoticed.
  list(TRANSFORM fuzzers APPEND _fuzz.cpp OUTPUT_VARIABLE sources)
  add_library(fuzz_sources OBJECT ${sources})
  fluxpg_target(fuzz_sources)
  set_target_properties(fuzz_sources PROPERTIES UNITY_BUILD OFF)  # each has the same entry point
  target_compile_options(fuzz_sources PRIVATE -O0)
  add_dependencies(tests-lint fuzz_sources)

  fluxpg_test(bad_bytes_test quick LINK fluxpg_runtime fluxpg_status_protocol SOURCES bad_bytes_test.cpp)
  return()
endif()

# Single files, because their libraries would bring the whole daemon along.
set(daemon ${PROJECT_SOURCE_DIR}/supervisor/daemon)
fluxpg_module(fuzzed_code ${daemon}/os/files.cpp ${daemon}/os/state_file.cpp
  ${daemon}/output/status/status_answers.cpp ../unit/supervisor/core/record/samples.cpp ../unit/supervisor/daemon/output/status/snapshots.cpp)
target_link_libraries(fuzzed_code PUBLIC fluxpg_config fluxpg_discovery fluxpg_gossip_wire fluxpg_report fluxpg_router_core
  fluxpg_status_protocol PRIVATE nlohmann_json::nlohmann_json)

add_custom_target(fuzzers)
foreach(name ${fuzzers})
  fluxpg_program(${name}_fuzz ${name}_fuzz.cpp)
  target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
  target_link_libraries(${name}_fuzz PRIVATE fuzzed_code)
  add_dependencies(fuzzers ${name}_fuzz)
endforeach()
