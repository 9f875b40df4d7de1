include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)
fluxpg_script_test(Tools.Package unit 300 /usr/bin/python3 -m pytest tests/unit/database/tools)
