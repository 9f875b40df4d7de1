fluxpg_script_test(Model.ProtocolsHoldAndMutantsAreCaught core 1200 ${PROJECT_SOURCE_DIR}/simulation/model/check.py)
