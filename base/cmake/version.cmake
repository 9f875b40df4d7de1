# Runs before each build, and touches the file only if the version changed: cmake -DNUMBER=0.2.0 -DOUTPUT=FILE -P version.cmake
execute_process(COMMAND sh ${CMAKE_CURRENT_LIST_DIR}/../../docker/commit
  OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
string(JOIN "+" version ${NUMBER} ${commit})
file(CONFIGURE OUTPUT ${OUTPUT} @ONLY CONTENT [[
#include "base/version.hpp"
const char* fluxpg::release_number() { return "@NUMBER@"; }
const char* fluxpg::version() { return "@version@"; }
]])
