# What `cmake --install` installs. The component `tools` is the Debian package.
set(tools fluxpgctl fluxpg-sim)
if(TARGET fluxpg-harness)
  list(APPEND tools fluxpg-harness)
endif()
set_target_properties(${tools} PROPERTIES INSTALL_RPATH "$ORIGIN/../lib/fluxpg")
install(TARGETS ${tools} RUNTIME_DEPENDENCY_SET libraries DESTINATION bin COMPONENT tools)
install(TARGETS fluxpgd mock-flux-api DESTINATION bin COMPONENT node)
install(DIRECTORY simulation/scenario/files/ DESTINATION share/fluxpg/scenarios COMPONENT tools)
install(DIRECTORY docs DESTINATION share/doc/fluxpg COMPONENT tools)
install(DIRECTORY docker/prometheus docker/example DESTINATION share/doc/fluxpg/docker COMPONENT tools)  # where the manual links them
install(DIRECTORY docker/example DESTINATION share/fluxpg COMPONENT tools)  # small systems leave out share/doc
install(FILES README.md DESTINATION share/doc/fluxpg COMPONENT tools)
install(FILES LICENSE DESTINATION share/doc/fluxpg RENAME copyright COMPONENT tools)

# yaml-cpp has another name in each Debian release. With a copy of it, a package that was built on Debian 12 installs on 13.
# A GCC that is not Debian's needs its own libstdc++.
install(RUNTIME_DEPENDENCY_SET libraries DESTINATION lib/fluxpg COMPONENT tools PRE_INCLUDE_REGEXES libyaml-cpp libstdc PRE_EXCLUDE_REGEXES .
        POST_EXCLUDE_REGEXES "^(/usr)?/lib/.*libstdc")
install(FILES /usr/share/doc/libyaml-cpp-dev/copyright DESTINATION share/doc/fluxpg RENAME copyright.libyaml-cpp COMPONENT tools OPTIONAL)

# The programs of the build folder find the scenarios in the same way as installed ones.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/fluxpg)
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/simulation/scenario/files ${PROJECT_BINARY_DIR}/share/fluxpg/scenarios SYMBOLIC)

set(CPACK_GENERATOR DEB)
set(CPACK_INSTALL_CMAKE_PROJECTS ${PROJECT_BINARY_DIR} fluxpg tools /)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_STRIP_FILES ON)
set(CPACK_PACKAGE_CONTACT "The fluxpg authors")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "tools for fluxpg, a self-managing PostgreSQL cluster")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION "fluxpgctl sets up and operates a cluster from any machine. fluxpg-sim plays
faults on simulated clusters, and fluxpg-harness on real containers.")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS ca-certificates)  # for the Flux API
set(CPACK_DEBIAN_PACKAGE_SUGGESTS "docker.io | docker-ce, e2fsprogs, iproute2, iptables")  # for the harness
include(CPack)
