include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)

fluxpg_script_test(Model.ProtocolsHoldAndMutantsAreCaught proof 1200 ${PROJECT_SOURCE_DIR}/simulation/model/check.py)
