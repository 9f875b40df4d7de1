include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)
fluxpg_script_test(Containers.Backups containers 1800 ${CMAKE_CURRENT_SOURCE_DIR}/backup.py)
