if(NOT TARGET fluxpg-harness)
  return()
endif()

# Every scenario that says `real`, on real containers. tests/run builds the image, and plays two side
# by side, because the clients of a third leave two cores no time for logins. A new cluster takes a
# minute, so those of one group play on the same cluster. All others have a cluster of their own.
# Those that CI always plays are patient, so that they judge what happens and not how fast the machine is.
set(groups Killed Links Slow Restarts WrongLists SickDisks FrozenPostgres FluxRestarts FluxRouters)
set(Killed primary-isolated postgres-alone-passes all-killed)
set(Links primary-vanished primary-led-etcd standby-killed standby-isolated remover-isolated one-way-link etcd-cut replication-cut)
set(Slow slow-nodes postgres-killed flapping-link bad-links)
set(Restarts primary-killed cut-heals-meanwhile restarts-at-random etcd-hung-not-live primary-has-moved)
set(WrongLists gossip-cut half-list primary-unlisted)
set(SickDisks disk-hangs disk-fills disk-read-only standby-disk-hangs)
set(FrozenPostgres postmaster-frozen wal-senders-frozen control-file-emptied clients-cut-off)
set(FluxRestarts renewal global-restart redeploy update late-host)
set(FluxRouters own-patronictl router-rewrites)
set(patient Killed host-replaced late-standby)
set(long_lives all-rows-expire grows-shrinks-and-moves hosts-leave-for-good only-row-expires three-become-one)

function(harness_test name)  # harness_test(NAME FILE...)
  if(name IN_LIST patient)
    set(patience --patience 180)
  endif()
  if(ARGN MATCHES "/files/(sick|flux|survive)/" OR name IN_LIST long_lives)  # their `lasts` is only a deadline
    list(APPEND patience --brief)
  endif()
  add_test(NAME Harness.${name} COMMAND fluxpg-harness run --report ${PROJECT_BINARY_DIR}/logs/Harness.${name} ${patience} ${ARGN})
  set_tests_properties(Harness.${name} PROPERTIES LABELS harness TIMEOUT 1200)
endfunction()

file(GLOB_RECURSE scenarios CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/simulation/scenario/files/*.yaml)
foreach(scenario ${scenarios})
  file(STRINGS ${scenario} real REGEX "^runs: .*real")
  if(NOT real)
    continue()
  endif()
  get_filename_component(name ${scenario} NAME_WE)
  set(group ${name})
  foreach(candidate ${groups})
    if(name IN_LIST ${candidate})
      set(group ${candidate})
    endif()
  endforeach()
  list(APPEND tests ${group})
  list(APPEND files_of_${group} ${scenario})
endforeach()
list(REMOVE_DUPLICATES tests)
foreach(test ${tests})
  harness_test(${test} ${files_of_${test}})
endforeach()
foreach(test ${patient})
  add_test(NAME Harness.On18.${test} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/on-18 $<TARGET_FILE:fluxpg-harness>
    --report ${PROJECT_BINARY_DIR}/logs/Harness.On18.${test} --patience 180 ${files_of_${test}})
  set_tests_properties(Harness.On18.${test} PROPERTIES LABELS harness TIMEOUT 2400)
endforeach()
# Five nodes with their clients need both cores.
set_tests_properties(Harness.holder-cut-off-with-primary Harness.all-rows-expire Harness.grows-shrinks-and-moves Harness.two-too-many
  PROPERTIES RUN_SERIAL TRUE)
add_test(NAME Harness.Storm COMMAND fluxpg-harness storm --seed 1 --rounds 6 --report ${PROJECT_BINARY_DIR}/logs/Harness.Storm)
set_tests_properties(Harness.Storm PROPERTIES LABELS harness TIMEOUT 1200)
# The scenarios in reads/ have local reads by themselves. These get them from the option.
set(with_local_reads primary-isolated standby-isolated one-way-link primary-killed postgres-killed bad-links)
list(TRANSFORM with_local_reads PREPEND ${PROJECT_SOURCE_DIR}/simulation/scenario/files/failover/)
list(TRANSFORM with_local_reads APPEND .yaml)
harness_test(LocalReads --local-reads ${with_local_reads})
add_test(NAME Harness.StormWithLocalReads
  COMMAND fluxpg-harness storm --local-reads --seed 2 --rounds 6 --report ${PROJECT_BINARY_DIR}/logs/Harness.StormWithLocalReads)
set_tests_properties(Harness.StormWithLocalReads PROPERTIES LABELS harness TIMEOUT 1200)
add_test(NAME Harness.Selftest COMMAND fluxpg-harness selftest)
set_tests_properties(Harness.Selftest PROPERTIES LABELS harness TIMEOUT 1200)

# Bad input gives one sentence and an exit code, and starts no container.
function(refused name code pattern)
  add_test(NAME HarnessProgram.${name} COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:fluxpg-harness> "-DARGUMENTS=${ARGN}" -DCODE=${code}
    "-DPATTERN=${pattern}" -P ${PROJECT_SOURCE_DIR}/tests/unit/simulation/scenario/program.cmake)
  set_tests_properties(HarnessProgram.${name} PROPERTIES LABELS harness TIMEOUT 60)
endfunction()
set(files ${PROJECT_SOURCE_DIR}/simulation/scenario/files)
refused(UnknownFault 64 "unknown-fault.yaml:5: unknown fault" run ${PROJECT_SOURCE_DIR}/tests/unit/simulation/scenario/bad/unknown-fault.yaml)
refused(SimulatorOnly 64 "only runs in the simulator" run ${files}/restart/new-address.yaml)
refused(RandomReplacement 64 "may replace nodes" run --random 1 ${files}/failover/dead-replaced.yaml)
refused(SetTakesOneValue 64 "nowhere.yaml:1: the file cannot be read" run --set SYNCHRONOUS=off nowhere.yaml ${files}/failover/primary-killed.yaml)
refused(NegativePatience 64 "--patience" run --patience -1 nowhere.yaml)
refused(MissingFile 64 "cannot be read" run nowhere.yaml)
refused(UnknownSetUp 64 "description contains" selftest --only nothing-like-this)
refused(MissingImage 69 "the image nowhere is missing" run --image nowhere ${files}/failover/primary-killed.yaml)

# Shows that the search for acknowledged rows can fail.
add_test(NAME Harness.RowsAreLostWithoutQuorumCommit COMMAND fluxpg-harness run --patience 180 --set SYNCHRONOUS=off
  ${files}/failover/primary-isolated.yaml)
set_tests_properties(Harness.RowsAreLostWithoutQuorumCommit PROPERTIES LABELS harness TIMEOUT 1200
  PASS_REGULAR_EXPRESSION "acknowledged rows are missing in the final database")
add_test(NAME Harness.RowsAreLostWithoutTheModule
  COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/without-module $<TARGET_FILE:fluxpg-harness> ${files}/failover/primary-isolated.yaml)
set_tests_properties(Harness.RowsAreLostWithoutTheModule PROPERTIES LABELS harness TIMEOUT 1200
  PASS_REGULAR_EXPRESSION "an old value: at port.*acknowledged rows are missing in the final database.*by a client that cancels and repeats")
