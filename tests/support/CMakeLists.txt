fluxpg_module(fluxpg_test_support raw_server.cpp process.cpp etcd_process.cpp)
target_link_libraries(fluxpg_test_support PUBLIC fluxpg_base Threads::Threads PRIVATE fluxpg_http)

fluxpg_module(fluxpg_test_paths paths.cpp)
target_compile_definitions(fluxpg_test_paths PRIVATE SOURCE_DIR="${PROJECT_SOURCE_DIR}" PROGRAM_DIR="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
