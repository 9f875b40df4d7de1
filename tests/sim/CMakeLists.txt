fluxpg_test(sim_test core SIMULATES TIMEOUT 600 LINK fluxpg_faults SOURCES founding_test.cpp eviction_test.cpp decision_test.cpp joining_test.cpp recovery_test.cpp remover_test.cpp chaos_test.cpp
  commit_check_test.cpp fault_test.cpp first_database_test.cpp moved_volumes_test.cpp policy_test.cpp survival_test.cpp ${PROJECT_SOURCE_DIR}/simulation/program/poisson.cpp)
fluxpg_test(upgrade_test core SIMULATES TIMEOUT 600 LINK fluxpg_faults SOURCES upgrade_test.cpp)
fluxpg_test(setup_test core SIMULATES TIMEOUT 600 LINK fluxpg_faults SOURCES setup_test.cpp)
fluxpg_test(dumps_test core SIMULATES TIMEOUT 600 LINK fluxpg_disk SOURCES dumps_test.cpp)
fluxpg_test(life_test core SIMULATES TIMEOUT 900 LINK fluxpg_life SOURCES life_test.cpp)
add_test(NAME Sim.LivesNeedNoPerson COMMAND fluxpg-sim lives --seeds 1-6)
add_test(NAME Sim.LivesOutlastLyingBackends COMMAND fluxpg-sim lives --lies --seeds 7-10)
set_tests_properties(Sim.LivesNeedNoPerson Sim.LivesOutlastLyingBackends PROPERTIES LABELS core TIMEOUT 900)

add_test(NAME sim.default_run COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/default_run.py $<TARGET_FILE:fluxpg-sim>)
set_tests_properties(sim.default_run PROPERTIES LABELS core TIMEOUT 900)

fluxpg_script_test(Sim.EveryMutantIsDetected core 1200 ${CMAKE_CURRENT_SOURCE_DIR}/mutants.py)
fluxpg_script_test(Sim.SameHashAtOtherAddresses core 120 ${CMAKE_CURRENT_SOURCE_DIR}/same_hash.py --seeds 1-20 --variants=)
fluxpg_script_test(Sim.SameHashWithoutMutants core 900 ${CMAKE_CURRENT_SOURCE_DIR}/same_hash.py --seeds 1-10
                   --against $<TARGET_FILE:fluxpg-sim-of-sources>)
fluxpg_script_test(Sim.TranscriptsAreCurrent core 60 ${CMAKE_CURRENT_SOURCE_DIR}/transcripts.py)
fluxpg_script_test(Sim.ExcusesAreCountedAndDocumented core 60 ${CMAKE_CURRENT_SOURCE_DIR}/excuses.py)
# Builds fluxpg-sim four more times, which can take more than 40 minutes on two slow cores.
fluxpg_script_test(Sim.SameHashWithOtherCompilers weekly 7200 ${CMAKE_CURRENT_SOURCE_DIR}/same_hash.py)
fluxpg_script_test(Sim.RunsReachMostLines weekly 7200 ${CMAKE_CURRENT_SOURCE_DIR}/coverage.py)
set_tests_properties(Sim.SameHashWithOtherCompilers Sim.RunsReachMostLines PROPERTIES RUN_SERIAL TRUE)
fluxpg_script_test(Sim.FirstSeedsHaveNoViolation core 5000 ${CMAKE_CURRENT_SOURCE_DIR}/many_seeds.py)
fluxpg_script_test(Sim.FiftySeedsHaveNoViolation quick 5000 fluxpg-sim-of-sources run --seeds 1-50)
