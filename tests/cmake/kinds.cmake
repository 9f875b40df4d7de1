# The functions that add a test. PLACE is one of tests/places.txt, and becomes the test's label.
# The target tests-PLACE builds the programs of a place.
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/tests/places.txt)
file(STRINGS ${PROJECT_SOURCE_DIR}/tests/places.txt FLUXPG_PLACES REGEX "^[a-z]")
list(TRANSFORM FLUXPG_PLACES REPLACE " .*" "")
foreach(place ${FLUXPG_PLACES})
  add_custom_target(tests-${place})
endforeach()

# The factor of all deadlines. Under a sanitizer, code that allocates much is more than ten times as slow.
set(FLUXPG_PATIENCE 1)
if(FLUXPG_SANITIZE)
  set(FLUXPG_PATIENCE 10)
endif()

# A program of GoogleTest:
#   fluxpg_test(NAME PLACE [SIMULATES] [FIXED_PORTS] [TIMEOUT SECONDS] LINK LIBRARY... SOURCES FILE...)
function(fluxpg_test name place)
  cmake_parse_arguments(arg "SIMULATES;FIXED_PORTS" "TIMEOUT" "LINK;SOURCES" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  fluxpg_target(${name})
  add_dependencies(tests-${place} ${name})
  if(arg_SIMULATES)  # other tests take longer to compile than to run
    target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:-O1>)
  endif()
  target_link_libraries(${name} PRIVATE ${arg_LINK} fluxpg_test_paths GTest::gtest_main GTest::gmock)
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 120)  # against a test that hangs; a busy machine is no reason
  endif()
  math(EXPR arg_TIMEOUT "${FLUXPG_PATIENCE} * ${arg_TIMEOUT}")
  if(arg_FIXED_PORTS)
    set(lock RESOURCE_LOCK ports)
  endif()
  # A printed parameter can hold addresses, which would give the test a new name with each build.
  gtest_discover_tests(${name} NO_PRETTY_VALUES DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60
                       PROPERTIES LABELS ${place} TIMEOUT ${arg_TIMEOUT} ${lock})
endfunction()

# Any command. It runs in the repository's root, and FLUXPG_BUILD names the build folder. The exit code 77 means skipped.
#   fluxpg_script_test(NAME PLACE TIMEOUT COMMAND ARGUMENT...)
function(fluxpg_script_test name place timeout)
  add_test(NAME ${name} COMMAND ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  math(EXPR timeout "${FLUXPG_PATIENCE} * ${timeout}")
  # With this cost, long tests start first, so that no core idles at the end.
  set_tests_properties(${name} PROPERTIES LABELS ${place} TIMEOUT ${timeout} COST ${timeout} SKIP_RETURN_CODE 77
                       ENVIRONMENT "FLUXPG_BUILD=${PROJECT_BINARY_DIR}")
endfunction()

# Fails for a test of this folder or below that has not exactly one place. fluxpg_test() needs no such check, because it would
# not find the target of a wrong place.
function(fluxpg_check_places folder)
  get_directory_property(tests DIRECTORY ${folder} TESTS)
  foreach(test ${tests})
    get_test_property(${test} LABELS DIRECTORY ${folder} labels)
    if(NOT labels IN_LIST FLUXPG_PLACES)
      message(FATAL_ERROR "The test ${test} has no place. Give it one label of tests/places.txt.")
    endif()
  endforeach()
  get_directory_property(folders DIRECTORY ${folder} SUBDIRECTORIES)
  foreach(below ${folders})
    fluxpg_check_places(${below})
  endforeach()
endfunction()
