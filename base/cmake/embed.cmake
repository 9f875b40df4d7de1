# Compiles a file into a target. A source declares it as: namespace fluxpg::embedded { extern const std::string_view NAME; }
function(fluxpg_embed target name file)
  get_filename_component(file ${file} ABSOLUTE)
  file(SIZE ${file} size)
  file(READ ${file} bytes HEX)
  string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${bytes}")
  set(source ${CMAKE_CURRENT_BINARY_DIR}/embedded/${name}.cpp)
  file(CONFIGURE OUTPUT ${source} @ONLY CONTENT [[
#include <string_view>
namespace fluxpg::embedded {
extern const std::string_view @name@{"@bytes@", @size@};
}
]])
  target_sources(${target} PRIVATE ${source})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
endfunction()
