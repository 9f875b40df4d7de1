# The image's files, except for fluxpgd, fluxpgctl and the mock. It is a project of its own, so that a change here does not compile those again.
cmake_minimum_required(VERSION 3.31...4.4)
project(fluxpg-image LANGUAGES C CXX)
set(CMAKE_C_STANDARD 23)
include(../../base/cmake/contract.cmake)
add_subdirectory(../../database database)
fluxpg_fill(PROGRAMS /usr/local/bin entrypoint healthy)
fluxpg_fill(FILES /etc/supervisor supervisord.conf)
fluxpg_fill(FILES /etc/fluxpg fluxpg.yml)
