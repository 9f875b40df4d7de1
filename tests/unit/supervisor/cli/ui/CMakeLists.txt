fluxpg_script_test(Page.AnswersFollowFromTheReports quick 120 node tests/unit/supervisor/cli/ui/answers.test.js)
fluxpg_script_test(Page.LanesAndLayoutAreRight quick 120 node tests/unit/supervisor/cli/ui/charts.test.js)
fluxpg_script_test(Page.TypesAndLintFindNothing lint 900 ${CMAKE_CURRENT_SOURCE_DIR}/lint)
