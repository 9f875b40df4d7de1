fluxpg_test(diagnosis_test unit LINK fluxpg_symptoms fluxpg_processes SOURCES diagnosis_test.cpp)
