fluxpg_test(report_page_test quick LINK fluxpg_chart SOURCES page_test.cpp)

fluxpg_script_test(ReportPage.ShowsSimulatedRun core 60 ${CMAKE_CURRENT_SOURCE_DIR}/replay.py $<TARGET_FILE:fluxpg-sim>)
