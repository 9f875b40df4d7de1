# Real etcd and fluxpgd, with each node in its own network namespace. Skipped without root.
# Each function that a script lists is a test. Each has its own subnet, so several can run at once.
set(claims dead_unlisted_voter_is_evicted_once wrong_api_answers_evict_no_live_voter killed_remover_causes_no_second_removal)
# These have more rounds in the weekly run.
set(with_rounds new_address_keeps_member_id new_address_is_healthy_soon lost_disk_gives_new_member_id unreachable_api_blocks_bootstrap
    different_lists_create_one_cluster joining_survives_killed_processes empty_node_becomes_voter)

set(net 100)
macro(native_test name place timeout long)
  math(EXPR net "${net} + 1")
  fluxpg_script_test(${name} ${place} ${timeout} ${script} ${scenario})
  set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT FLUXPG_NET=${net} FLUXPG_LONG=${long})
endmacro()

file(GLOB scripts CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/test_*.py)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${scripts})
foreach(script ${scripts})
  execute_process(COMMAND /usr/bin/python3 -B ${script} --list OUTPUT_VARIABLE listed COMMAND_ERROR_IS_FATAL ANY)
  string(REGEX MATCHALL "[a-z0-9_]+" scenarios "${listed}")
  foreach(scenario ${scenarios})
    native_test(Native.${scenario} core 1200 0)
    if(scenario IN_LIST with_rounds)
      native_test(Native.WithAllRounds.${scenario} weekly 10800 1)
    endif()
    if(script MATCHES "test_haproxy")
      set_tests_properties(Native.${scenario} PROPERTIES RESOURCE_LOCK ports)
    endif()
  endforeach()
endforeach()
list(TRANSFORM claims PREPEND Native.)
set_tests_properties(${claims} PROPERTIES LABELS claims)  # fails if one of them does not exist
