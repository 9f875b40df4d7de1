# The image's files, except for fluxpgd, fluxpgctl and the mock. It is a project of its own, so that a change here does not compile those again.
cmake_minimum_required(VERSION 3.31...4.4)
project(fluxpg-image LANGUAGES C CXX)
set(CMAKE_C_STANDARD 23)
include(../../base/cmake/contract.cmake)
add_subdirectory(../../database database)
fluxpg_fill(PROGRAMS /usr/local/bin entrypoint healthy)
fluxpg_fill(FILES /etc/supervisor supervisord.conf)
fluxpg_fill(FILES /etc/fluxpg fluxpg.yml)

add_executable(data-contents ../../supervisor/daemon/os/contents/main.cpp ../../supervisor/daemon/os/contents/contents.cpp)
set_target_properties(data-contents PROPERTIES CXX_STANDARD 23 UNITY_BUILD ON LINK_OPTIONS -s)
target_include_directories(data-contents PRIVATE ../..)
install(TARGETS data-contents DESTINATION /usr/local/bin COMPONENT image EXCLUDE_FROM_ALL)
