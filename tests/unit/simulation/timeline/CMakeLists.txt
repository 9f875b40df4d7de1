fluxpg_test(report_page_test unit LINK fluxpg_chart SOURCES page_test.cpp)

include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)
fluxpg_script_test(ReportPage.ShowsSimulatedRun sim 60 ${CMAKE_CURRENT_SOURCE_DIR}/replay.py $<TARGET_FILE:fluxpg-sim>)
