fluxpg_script_test(Release.Init quick 300 ${CMAKE_CURRENT_SOURCE_DIR}/test_init.py)
fluxpg_script_test(Release.Commit quick 300 ${CMAKE_CURRENT_SOURCE_DIR}/test_commit.py)
add_dependencies(tests-quick fluxpgctl)

# The image leaves out more than the tests, so its build does not show this.
add_test(NAME Release.ConfiguresWithoutTests
         COMMAND ${CMAKE_COMMAND} -S ${PROJECT_SOURCE_DIR} -B ${CMAKE_CURRENT_BINARY_DIR}/without-tests -G ${CMAKE_GENERATOR}
                 -DFLUXPG_TESTS=OFF -DPOSTGRES_HEADERS=${POSTGRES_HEADERS})
set_tests_properties(Release.ConfiguresWithoutTests PROPERTIES LABELS lint TIMEOUT 300)
