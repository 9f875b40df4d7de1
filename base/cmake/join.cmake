# A release compiles related libraries as one unit. That takes a third of the time, because each unit repeats the same headers and templates.

# Moves the sources of these libraries into a new one. They stay as empty libraries that link it, so their users need not know.
function(fluxpg_join name)
  fluxpg_module(${name})
  set_target_properties(${name} PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
  set(empty ${PROJECT_BINARY_DIR}/empty.c)
  file(CONFIGURE OUTPUT ${empty} CONTENT "typedef int empty;\n")
  list(TRANSFORM ARGN PREPEND fluxpg_ OUTPUT_VARIABLE parts)
  foreach(part ${parts})
    get_target_property(files ${part} SOURCES)
    get_target_property(directory ${part} SOURCE_DIR)
    foreach(file ${files})
      get_filename_component(source ${file} ABSOLUTE BASE_DIR ${directory})
      target_sources(${name} PRIVATE ${source})
    endforeach()
    get_target_property(libraries ${part} LINK_LIBRARIES)
    list(REMOVE_ITEM libraries ${parts})
    target_link_libraries(${name} PRIVATE ${libraries})
    set_target_properties(${part} PROPERTIES SOURCES ${empty} COMPILE_OPTIONS "" UNITY_BUILD OFF)
    target_link_libraries(${part} PUBLIC ${name})
  endforeach()
endfunction()

# tests/house looks for clocks and sockets in fluxpg_cores, so it may have only pure code.
fluxpg_join(fluxpg_cores verdict gossip_core observation ballot membership bootstrap recovery member health failover database
            repair maintenance upgrade agent)
fluxpg_join(fluxpg_daemon os status etcd_process postgres proxy observe symptoms checks)
fluxpg_join(fluxpg_simulator policy simulation faults)
fluxpg_join(fluxpg_commands ctl doctor init local_port ui)

# The simulator spends its time in these. All others wait for the kernel or for libraries, and -Og compiles a third faster than -O1.
foreach(library base cores discovery etcd_model etcd_types gossip_wire interface record scenario simulator)
  target_compile_options(fluxpg_${library} PRIVATE -O1)
endforeach()
target_compile_options(fluxpg-sim PRIVATE -O1)
