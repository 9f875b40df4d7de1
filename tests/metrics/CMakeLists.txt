include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)
fluxpg_test(metrics_test unit LINK fluxpg_metrics fluxpg_ctl fluxpg_http_server SOURCES rules_test.cpp server_test.cpp)
fluxpg_script_test(Metrics.AlertRules unit 300 /usr/bin/python3 -m pytest tests/metrics)
