fluxpg_test(report_test unit LINK fluxpg_report nlohmann_json::nlohmann_json
            SOURCES ../record/samples.cpp snapshots.cpp certificate_test.cpp explain_test.cpp json_test.cpp metrics_test.cpp
                    select_test.cpp status_test.cpp text_test.cpp versions_test.cpp)
target_compile_definitions(report_test PRIVATE GOLDEN_DIR="${PROJECT_SOURCE_DIR}/tests/golden")
