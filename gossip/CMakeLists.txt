foreach(folder verdict core wire net)
  add_subdirectory(${folder})
endforeach()
