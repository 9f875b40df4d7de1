include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)

fluxpg_script_test(Page.AnswersFollowFromTheReports unit 120 node tests/unit/supervisor/cli/ui/answers.test.js)
fluxpg_script_test(Page.LanesAndLayoutAreRight unit 120 node tests/unit/supervisor/cli/ui/charts.test.js)
fluxpg_script_test(Page.TypesAndLintFindNothing tidy 900 ${CMAKE_CURRENT_SOURCE_DIR}/lint)
