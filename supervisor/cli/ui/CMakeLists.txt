# The files of page/ become string literals, so that fluxpgctl needs nothing beside it.
file(GLOB names CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/page page/*.html page/*.css page/*.js page/*.svg)
set(page_files "")
foreach(name ${names})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS page/${name})
  file(READ page/${name} text)
  string(APPEND page_files "{\"/${name}\", R\"page(${text})page\"},\n")
endforeach()
configure_file(page_files.cpp.in page_files.cpp @ONLY)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/page_files.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

fluxpg_module(fluxpg_ui ui.cpp ${CMAKE_CURRENT_BINARY_DIR}/page_files.cpp)
target_link_libraries(fluxpg_ui PUBLIC fluxpg_ctl fluxpg_http_server PRIVATE nlohmann_json::nlohmann_json)
