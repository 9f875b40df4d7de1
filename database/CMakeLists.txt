# Builds what runs in or beside PostgreSQL, and says where it lies in the image. PgBouncer and Patroni have scripts of their own.
fluxpg_fill(FILES ${FLUXPG_HAPROXY_FOLDER} proxy/gateway.cfg proxy/haproxy.cfg proxy/node.cfg proxy/pool.cfg proxy/route.lua)
fluxpg_fill(PROGRAMS /usr/local/bin extension/pg_ctl tools/bin/check-settings tools/bin/own-programs tools/bin/run-set-up-file
            tools/bin/set-up-database)

set(image COMPONENT image EXCLUDE_FROM_ALL)
install(DIRECTORY tools/fluxpg patroni/fluxpg_patroni DESTINATION /usr/lib/python3/dist-packages ${image})
foreach(tool backup=backup.cli compare-wal=wal_comparison data-directory=data_directory database-import=importing.cli
             first-aid=first_aid make-database=importing.creation pgbackrest-push=backup.push set-up-backups=backup.set_up
             psql-at-primary=psql read-copy=copy_end set-database-aside=database_aside share-cores=cores show-sessions=top.cli
             migrate-volume=old_volumes upgrade-database=upgrade.cli)
  string(REGEX MATCH "(.*)=(.*)" tool ${tool})
  set(file ${CMAKE_CURRENT_BINARY_DIR}/tools/bin/${CMAKE_MATCH_1})
  file(WRITE ${file} "#!/usr/bin/python3\nimport sys\n\nfrom fluxpg.${CMAKE_MATCH_2} import main\n\nsys.exit(main(sys.argv[1:]))\n")
  install(PROGRAMS ${file} DESTINATION /usr/local/bin ${image})
endforeach()
foreach(program pg_dump pg_dumpall pg_restore)
  file(CREATE_LINK own-programs ${CMAKE_CURRENT_BINARY_DIR}/tools/bin/${program} SYMBOLIC)
  install(PROGRAMS ${CMAKE_CURRENT_BINARY_DIR}/tools/bin/${program} DESTINATION /usr/local/bin ${image})
endforeach()

# The rest needs the image's PostgreSQL and Lua.
if(PG_MAJOR)
  add_compile_options(-O2 -Wall)
  add_link_options(-s)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS extension/*.c)
  list(FILTER sources EXCLUDE REGEX "/owners_rights.c$")
  add_library(fluxpg MODULE ${sources})
  add_library(fluxpg_owners MODULE extension/owners_rights.c)
  foreach(library fluxpg fluxpg_owners)
    target_include_directories(${library} SYSTEM PRIVATE ${POSTGRES_HEADERS})
    target_include_directories(${library} PRIVATE ..)
    target_compile_options(${library} PRIVATE -D_GNU_SOURCE -fvisibility=hidden -fwrapv -fno-strict-aliasing)
  endforeach()
  add_library(abandon MODULE proxy/abandon.c)
  target_include_directories(abandon PRIVATE /usr/include/lua5.4)
  set_target_properties(fluxpg fluxpg_owners abandon PROPERTIES PREFIX "")
  install(TARGETS fluxpg fluxpg_owners DESTINATION /usr/lib/postgresql/${PG_MAJOR}/lib ${image})
  install(PROGRAMS extension/postgres-with-module DESTINATION /usr/lib/postgresql/${PG_MAJOR}/bin ${image})
  install(TARGETS abandon DESTINATION /usr/local/lib ${image})
endif()
add_subdirectory(router)
