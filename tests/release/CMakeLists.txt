include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)
fluxpg_script_test(Release.Init unit 300 ${CMAKE_CURRENT_SOURCE_DIR}/test_init.py)
fluxpg_script_test(Release.Commit unit 300 ${CMAKE_CURRENT_SOURCE_DIR}/test_commit.py)
add_dependencies(tests-unit fluxpgctl)
