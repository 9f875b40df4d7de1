fluxpg_test(variables_test unit LINK fluxpg_variables fluxpg_render yaml-cpp::yaml-cpp SOURCES changes_test.cpp typed_test.cpp)
