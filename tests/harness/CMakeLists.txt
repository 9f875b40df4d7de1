if(NOT TARGET fluxpg-harness)
  return()
endif()

# Every scenario that says `real`, on real containers. A new cluster takes half a minute, so those of one group play on the same
# cluster. All others have a cluster of their own. The folder of a scenario gives its shard.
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
set(claims Killed host-replaced late-standby)
# The simulator plays these for each release, and other scenarios play their kinds of fault on containers.
set(weekly dead-replaced two-replaced restart-after-replacement primary-dead-unlisted
    primary-outlives-one-after-the-other standby-outlives-one-after-the-other standby-outlives-a-crash-and-a-removal
    only-voter-becomes-unreachable all-rows-expire grows-shrinks-and-moves host-leaves-beside-a-closed-port empty-seat-and-no-good-node
    unreachable-newcomer)
list(APPEND weekly fifth-of-a-core)  # five minutes of load
set(files ${PROJECT_SOURCE_DIR}/simulation/scenario/files)

# The clients of a scenario keep most of a core busy, and tests/run gives CTest two slots for each core.
function(harness_test name place)  # harness_test(NAME PLACE COMMAND...)
  fluxpg_script_test(Harness.${name} ${place} 1800 ${ARGN})
  set_tests_properties(Harness.${name} PROPERTIES PROCESSORS 2)
endfunction()

function(scenario_test name)  # scenario_test(NAME FILE...)
  set(options --report ${PROJECT_BINARY_DIR}/logs/Harness.${name} --until-decided)
  if(name IN_LIST claims)
    set(place claims)
    list(APPEND options --patience 180)  # so that each change is judged by what happens, and not by the speed of the machine
  elseif(name IN_LIST weekly)
    set(place weekly)
  elseif(ARGN MATCHES "/files/(flux|life|survive)/")
    set(place hosts)
  else()
    set(place faults)
  endif()
  if(ARGN MATCHES "/files/(sick|flux|survive)/")  # their faults need not last until their end
    list(APPEND options --brief)
  endif()
  harness_test(${name} ${place} fluxpg-harness run ${options} ${ARGN})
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
  scenario_test(${test} ${files_of_${test}})
endforeach()
# Five nodes with their clients need both cores.
set_tests_properties(Harness.holder-cut-off-with-primary Harness.all-rows-expire Harness.grows-shrinks-and-moves Harness.two-too-many
  PROPERTIES RUN_SERIAL TRUE)
# So do three with pgbench. Beside another cluster, the sessions get too little processor time to end within Flux's 10 s.
set_tests_properties(Harness.handover PROPERTIES RUN_SERIAL TRUE)

set(logs ${PROJECT_BINARY_DIR}/logs)
foreach(test ${claims})
  if(NOT TEST Harness.${test})
    message(FATAL_ERROR "The claim ${test} is neither a group nor a scenario that runs on containers.")
  endif()
  harness_test(On18.${test} majors ${CMAKE_CURRENT_SOURCE_DIR}/on-18 $<TARGET_FILE:fluxpg-harness> --report ${logs}/Harness.On18.${test}
    --until-decided --patience 180 ${files_of_${test}})
endforeach()
harness_test(Storm weekly fluxpg-harness storm --seed 1 --rounds 6 --report ${logs}/Harness.Storm)
harness_test(StormWithLocalReads faults fluxpg-harness storm --local-reads --seed 2 --rounds 6 --report ${logs}/Harness.StormWithLocalReads)
# The scenarios in reads/ have local reads by themselves. These get them from the option.
set(with_local_reads primary-isolated standby-isolated one-way-link primary-killed postgres-killed bad-links)
list(TRANSFORM with_local_reads PREPEND ${files}/failover/)
list(TRANSFORM with_local_reads APPEND .yaml)
harness_test(LocalReads weekly fluxpg-harness run --report ${logs}/Harness.LocalReads --local-reads ${with_local_reads})
harness_test(Selftest weekly fluxpg-harness selftest)
harness_test(Applications weekly ${CMAKE_CURRENT_SOURCE_DIR}/applications.py)
set_tests_properties(Harness.Applications PROPERTIES RUN_SERIAL TRUE TIMEOUT 3600)

# Bad input gives one sentence and an exit code, and starts no container.
function(refused name code pattern)
  add_test(NAME HarnessProgram.${name} COMMAND ${CMAKE_COMMAND} -DPROGRAM=$<TARGET_FILE:fluxpg-harness> "-DARGUMENTS=${ARGN}" -DCODE=${code}
    "-DPATTERN=${pattern}" -P ${PROJECT_SOURCE_DIR}/tests/unit/simulation/scenario/program.cmake)
  set_tests_properties(HarnessProgram.${name} PROPERTIES LABELS faults TIMEOUT 60)
endfunction()
refused(UnknownFault 64 "unknown-fault.yaml:5: unknown fault" run ${PROJECT_SOURCE_DIR}/tests/unit/simulation/scenario/bad/unknown-fault.yaml)
refused(SimulatorOnly 64 "only runs in the simulator" run ${files}/restart/new-address.yaml)
refused(RandomReplacement 64 "may replace nodes" run --random 1 ${files}/failover/dead-replaced.yaml)
refused(SetTakesOneValue 64 "nowhere.yaml:1: the file cannot be read" run --set SYNCHRONOUS=off nowhere.yaml ${files}/failover/primary-killed.yaml)
refused(NegativePatience 64 "--patience" run --patience -1 nowhere.yaml)
refused(MissingFile 64 "cannot be read" run nowhere.yaml)
refused(UnknownSetUp 64 "description contains" selftest --only nothing-like-this)
refused(MissingImage 69 "the image nowhere is missing" run --image nowhere ${files}/failover/primary-killed.yaml)

# Shows that the search for acknowledged rows can fail.
harness_test(RowsAreLostWithoutQuorumCommit claims fluxpg-harness run --until-decided --patience 180 --set SYNCHRONOUS=off
  ${files}/failover/primary-isolated.yaml)
set_tests_properties(Harness.RowsAreLostWithoutQuorumCommit PROPERTIES
  PASS_REGULAR_EXPRESSION "acknowledged rows are missing in the final database")
harness_test(RowsAreLostWithoutTheModule weekly
  ${CMAKE_CURRENT_SOURCE_DIR}/without-module $<TARGET_FILE:fluxpg-harness> ${files}/failover/primary-isolated.yaml)
set_tests_properties(Harness.RowsAreLostWithoutTheModule PROPERTIES
  PASS_REGULAR_EXPRESSION "an old value: at port.*acknowledged rows are missing in the final database.*by a client that cancels and repeats")
