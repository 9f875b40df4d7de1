# Benchmarks are scripts that write result files. docs/measurements.md has the method and the results.
include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)

function(bench name timeout script)
  fluxpg_script_test(Bench.${name} bench ${timeout} ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
endfunction()

bench(LargeDatabase 7200 large_database.py)
bench(KilledNode 1500 detection.py killed)
bench(VanishedNode 900 detection.py vanished)
bench(Import 1800 importing.py)
bench(FirstSqlWrite 900 first_write.py)
if(TARGET fluxpg-harness)
  bench(Failovers 3600 failover_times.py)
  add_dependencies(tests-bench fluxpg-harness)
endif()
bench(Application 3600 application.py)
fluxpg_script_test(Bench.ReadsOutputOfDockerUp unit 120 ${CMAKE_CURRENT_SOURCE_DIR}/first_write.py --selftest)
