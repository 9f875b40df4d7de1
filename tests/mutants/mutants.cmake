# Gives the simulator and some test programs the copies of mutate.py in place of the product's sources.
# It comes after base/cmake/units.cmake, because a program must get a whole unit from either the copies or the sources.
set(mutate /usr/bin/python3 -B ${CMAKE_CURRENT_LIST_DIR}/mutate.py)
set(copies ${PROJECT_BINARY_DIR}/mutants)
file(GLOB tables CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*.yaml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${tables})
execute_process(COMMAND ${mutate} --files OUTPUT_VARIABLE mutated_files OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
string(REPLACE "\n" ";" mutated_files "${mutated_files}")

# The copies in C are only compiled for the shard `checked`. Writing them here notices a table that no longer fits.
list(TRANSFORM mutated_files PREPEND ${copies}/ OUTPUT_VARIABLE written)
add_custom_command(OUTPUT ${written} ${copies}/list.inc COMMAND ${mutate} ${copies}
                   DEPENDS ${mutated_files} ${tables} ${CMAKE_CURRENT_LIST_DIR}/mutate.py COMMENT "Writing the mutants" VERBATIM)
add_custom_target(write-mutants DEPENDS ${copies}/list.inc)

fluxpg_module(fluxpg_mutant_list ${CMAKE_CURRENT_LIST_DIR}/list.cpp)
target_include_directories(fluxpg_mutant_list PRIVATE ${copies})
add_dependencies(fluxpg_mutant_list write-mutants)

# Our libraries that the program links, directly or through others.
function(fluxpg_linked_by program result)
  set(found)
  get_target_property(open ${program} LINK_LIBRARIES)
  while(open)
    list(POP_FRONT open library)
    if(library MATCHES "^fluxpg_" AND NOT library IN_LIST found)
      list(APPEND found ${library})
      get_property(libraries TARGET ${library} PROPERTY LINK_LIBRARIES)
      list(APPEND open ${libraries})
    endif()
  endwhile()
  set(${result} ${found} PARENT_SCOPE)
endfunction()

# Adds the target LIBRARY_mutants, if any source of the library has a mutant.
function(fluxpg_add_copy library)
  fluxpg_sources_of(${library} originals)
  set(sources)
  foreach(source ${originals})
    file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR} ${source})
    if(name IN_LIST mutated_files)
      set(source ${copies}/${name})
    endif()
    list(APPEND sources ${source})
  endforeach()
  if(TARGET ${library}_mutants OR "${sources}" STREQUAL "${originals}")
    return()
  endif()
  add_library(${library}_mutants OBJECT ${sources})
  add_dependencies(${library}_mutants write-mutants)
  foreach(property INCLUDE_DIRECTORIES COMPILE_DEFINITIONS COMPILE_OPTIONS)
    set_target_properties(${library}_mutants PROPERTIES ${property} $<TARGET_PROPERTY:${library},${property}>)
  endforeach()
  set_target_properties(${library}_mutants PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
  target_compile_options(${library}_mutants PRIVATE -w)
endfunction()

# The copies come as object files, so the linker takes nothing from the libraries that they replace.
function(fluxpg_link_mutants program)
  fluxpg_linked_by(${program} libraries)
  foreach(library ${libraries})
    fluxpg_add_copy(${library})
    if(TARGET ${library}_mutants)
      target_sources(${program} PRIVATE $<TARGET_OBJECTS:${library}_mutants>)
    endif()
  endforeach()
  target_link_libraries(${program} PRIVATE fluxpg_mutant_list)
endfunction()

# Links the objects of a program once more, under another name.
function(fluxpg_link_again program name)
  add_executable(${name} $<TARGET_OBJECTS:${program}> ${ARGN})
  fluxpg_target(${name})
  get_target_property(libraries ${program} LINK_LIBRARIES)
  target_link_libraries(${name} PRIVATE ${libraries} fluxpg_mutant_list)
  set_target_properties(${name} PROPERTIES LINKER_LANGUAGE CXX)
endfunction()

if(FLUXPG_TESTS)
  add_dependencies(tests-lint write-mutants)  # clang-tidy reads list.inc

  # The unit tests run the product's own sources. tests/sim/mutants.py runs them again as PROGRAM-mutants.
  foreach(test discovery_test gossip_core_test health_test life_test router_test sim_test supervisor_test upgrade_test verdict_test)
    fluxpg_link_again(${test} ${test}-mutants ${CMAKE_CURRENT_LIST_DIR}/from_environment.cpp)
    fluxpg_link_mutants(${test}-mutants)
    add_dependencies(tests-core ${test}-mutants)
  endforeach()

  fluxpg_link_again(fluxpg-router fluxpg-router-without-leases ${CMAKE_CURRENT_LIST_DIR}/without_leases.cpp)
  fluxpg_link_mutants(fluxpg-router-without-leases)
  add_dependencies(tests-weekly fluxpg-router-without-leases)  # the harness's self-test mounts it into nodes

  # The scenarios and the quick seeds run in this one, so that the quick tests need no copies.
  fluxpg_program(fluxpg-sim-of-sources)
  target_link_libraries(fluxpg-sim-of-sources PRIVATE fluxpg_sim_program fluxpg_mutant_list)
  add_dependencies(tests-quick fluxpg-sim-of-sources)
  add_dependencies(tests-core fluxpg-sim-of-sources)
endif()
fluxpg_link_mutants(fluxpg-sim)
if(TARGET fluxpg_cores_mutants)
  target_compile_options(fluxpg_cores_mutants PRIVATE -O1)
endif()
