set(core core/client_state.cpp core/dispatcher.cpp core/lease.cpp core/lock_holders.cpp core/primary_session.cpp core/round_trips.cpp
         core/session.cpp core/standby.cpp core/statement.cpp core/tokens.cpp core/unit.cpp core/wire.cpp)
if(PG_MAJOR)  # for the image
  add_executable(fluxpg-router main.cpp socket.cpp ${core})
  set_target_properties(fluxpg-router PROPERTIES CXX_STANDARD 23 UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
  target_include_directories(fluxpg-router PRIVATE ../..)
  target_compile_definitions(fluxpg-router PRIVATE _GLIBCXX_ASSERTIONS)
  install(TARGETS fluxpg-router DESTINATION /usr/local/bin ${image})
else()
  fluxpg_module(fluxpg_router_core ${core})
  target_link_libraries(fluxpg_router_core PUBLIC fluxpg_base)
  target_compile_options(fluxpg_router_core PRIVATE -UNDEBUG)  # the image has its assertions, too
  set_target_properties(fluxpg_router_core PROPERTIES ARCHIVE_OUTPUT_DIRECTORY core)  # where tests/house looks for it
  fluxpg_program(fluxpg-router main.cpp socket.cpp)
  target_link_libraries(fluxpg-router PRIVATE fluxpg_router_core)
endif()
