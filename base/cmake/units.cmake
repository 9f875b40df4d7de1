# A release compiles related libraries as one unit, for the tests and for the image alike. That takes a third of the time, because each
# unit repeats the same headers and templates.

# Moves the sources of these libraries into a new one. They stay as empty libraries that link it, so their users need not know.
function(fluxpg_unit name)
  fluxpg_module(${name})
  set_target_properties(${name} PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
  set(empty ${PROJECT_BINARY_DIR}/empty.c)
  file(CONFIGURE OUTPUT ${empty} CONTENT "typedef int empty;\n")
  list(TRANSFORM ARGN PREPEND fluxpg_ OUTPUT_VARIABLE parts)
  foreach(part ${parts})
    fluxpg_sources_of(${part} sources)
    target_sources(${name} PRIVATE ${sources})
    get_target_property(libraries ${part} LINK_LIBRARIES)
    list(REMOVE_ITEM libraries ${parts})
    target_link_libraries(${name} PRIVATE ${libraries})
    set_target_properties(${part} PROPERTIES SOURCES ${empty} COMPILE_OPTIONS "" UNITY_BUILD OFF)
    target_link_libraries(${part} PUBLIC ${name})
  endforeach()
endfunction()

# The longest come first, so that no core idles at the end.
fluxpg_unit(fluxpg_daemon certificates etcd os clients probes performers output runtime)
# tests/house looks for clocks and sockets in the next three, so they may have only pure code.
fluxpg_unit(fluxpg_cores verdict gossip_core discovery interface wording observation view ballot membership bootstrap recovery member health
            failover database repair maintenance upgrade disk variables routing agent)
fluxpg_unit(fluxpg_formats etcd_types record gossip_wire)
fluxpg_unit(fluxpg_texts render report)
fluxpg_unit(fluxpg_shared files keys gossip_net discovery_poll http_server config status_protocol)  # by fluxpgd and fluxpgctl
fluxpg_unit(fluxpg_commands ctl doctor init local_port ui)
fluxpg_unit(fluxpg_mock flux_api flux_api_front)

# All other code waits for the kernel or for libraries, and keeps -Og, which compiles a third faster than -O1.
if(FLUXPG_IMAGE)
  set(optimised fluxpg_daemon)
  target_sources(fluxpgd PRIVATE $<TARGET_OBJECTS:fluxpg_daemon>)  # the linker keeps the first copy of a template
else()
  fluxpg_unit(fluxpg_simulator policy simulation faults)
  set(optimised fluxpg_sim_program fluxpg_cores fluxpg_simulator fluxpg_scenario fluxpg_etcd_model fluxpg_formats fluxpg_base)
endif()
foreach(target ${optimised})
  target_compile_options(${target} PRIVATE -O1)
endforeach()
