cmake_minimum_required(VERSION 3.22)
project(fluxpg VERSION 0.5.0 LANGUAGES C CXX)

option(FLUXPG_TESTS "Build the tests" ON)
option(FLUXPG_IMAGE "Compile for the image: adds the target image-programs, and no guard can be disabled" OFF)
set(FLUXPG_SANITIZE "" CACHE STRING "Sanitizers for -fsanitize=, or empty")

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
# A release compiles many sources at once, because most of the time goes into the headers. Two sources of a library, or of the libraries
# that base/cmake/join.cmake joins, therefore cannot have file-local helpers of the same name. Other builds compile each source by itself:
# an edit costs one file, and a missing include is noticed.
if(CMAKE_BUILD_TYPE STREQUAL "Release")
  set(CMAKE_UNITY_BUILD ON CACHE BOOL "Compile several sources at once")
  set(CMAKE_UNITY_BUILD_BATCH_SIZE 30 CACHE STRING "How many sources at once")
endif()
# The daemon spends most of its time in the kernel and in libraries. base/cmake/join.cmake and image.cmake name what gets -O1.
string(REPLACE "-O3" "-Og" CMAKE_CXX_FLAGS_RELEASE "${CMAKE_CXX_FLAGS_RELEASE}")
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_compile_options(--param=ggc-min-heapsize=1048576)  # GCC collects no garbage below 1 GB, which saves a tenth of its time
endif()
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CCACHE})
  if(CMAKE_BUILD_TYPE STREQUAL "Release")  # without the checkout's path in the objects, all checkouts of a user share them
    list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR})
    add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
  endif()
endif()
if(NOT FLUXPG_IMAGE)
  add_compile_definitions(FLUXPG_MUTANTS)  # see base/guard.hpp
endif()
if(FLUXPG_SANITIZE)
  add_compile_options(-fsanitize=${FLUXPG_SANITIZE} -fno-omit-frame-pointer -fno-sanitize-recover=all)
  add_link_options(-fsanitize=${FLUXPG_SANITIZE})
endif()

# Every package of the project, in one place. Debian 12 and 13 name some of them differently.
find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(cppzmq CONFIG REQUIRED)
find_package(CURL REQUIRED)
find_package(nlohmann_json CONFIG REQUIRED)
find_package(yaml-cpp CONFIG REQUIRED)
find_package(spdlog CONFIG REQUIRED)
find_package(CLI11 CONFIG REQUIRED)
find_package(tl-expected CONFIG REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(tinyxml2 CONFIG REQUIRED)
find_package(prometheus-cpp CONFIG REQUIRED COMPONENTS core)
find_package(PostgreSQL REQUIRED)
file(GLOB installed /usr/include/postgresql/*/server)
find_path(POSTGRES_HEADERS storage/checksum_impl.h PATHS ${installed} ${PostgreSQL_INCLUDE_DIRS} PATH_SUFFIXES server)
if(NOT POSTGRES_HEADERS)
  string(REGEX MATCH "[0-9]+" major ${PostgreSQL_VERSION_STRING})
  execute_process(COMMAND ${PROJECT_SOURCE_DIR}/base/cmake/fetch-postgres-headers ${major} ${PROJECT_BINARY_DIR}/postgres-headers
                  COMMAND_ERROR_IS_FATAL ANY)
  set(POSTGRES_HEADERS ${PROJECT_BINARY_DIR}/postgres-headers CACHE PATH "The headers of PostgreSQL's server" FORCE)
endif()
pkg_check_modules(nfqueue IMPORTED_TARGET libnetfilter_queue)  # only the harness needs it, and the image is built without it
pkg_check_modules(sodium REQUIRED IMPORTED_TARGET libsodium)
pkg_check_modules(httplib REQUIRED IMPORTED_TARGET cpp-httplib)
find_package(msgpack-cxx CONFIG QUIET)
if(msgpack-cxx_FOUND)
  add_library(fluxpg_msgpack ALIAS msgpack-cxx)
else()
  find_package(msgpack CONFIG REQUIRED)
  add_library(fluxpg_msgpack ALIAS msgpackc-cxx)
endif()
if(NOT TARGET yaml-cpp::yaml-cpp)
  add_library(yaml-cpp::yaml-cpp ALIAS yaml-cpp)
endif()

# A module: a static library with our warnings. Includes are written from the repository root.
function(fluxpg_module name)
  add_library(${name} STATIC ${ARGN})
  fluxpg_target(${name})
endfunction()

function(fluxpg_program name)
  add_executable(${name} ${ARGN})
  fluxpg_target(${name})
  target_link_libraries(${name} PRIVATE fluxpg_version)
endfunction()

function(fluxpg_target name)
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  target_compile_options(${name} PRIVATE -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast -Wnon-virtual-dtor)
  if(FLUXPG_TESTS)
    target_compile_options(${name} PRIVATE -Werror)  # a new warning of Debian's compiler must not stop a user's image
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    target_compile_options(${name} PRIVATE -Wno-maybe-uninitialized)  # false alarms on moved-from std::variant (GCC bug 80635)
  endif()
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    target_compile_options(${name} PRIVATE -Wno-restrict)  # false alarms on "literal" + std::string (GCC bug 105329)
  endif()
endfunction()

if(FLUXPG_TESTS)
  enable_testing()
  find_package(GTest CONFIG REQUIRED)
  include(GoogleTest)
  # All that the tests of one label run. tests/run builds only the targets of its tiers.
  foreach(label unit tidy scenarios sim proof seeds native harness bench fuzz)
    add_custom_target(tests-${label})
  endforeach()
  # A test program: LABEL is one of unit, native, bench, fuzz (tests/run picks by label).
  function(fluxpg_test name label)
    cmake_parse_arguments(arg "" "TIMEOUT" "LINK;SOURCES" ${ARGN})
    add_executable(${name} ${arg_SOURCES})
    fluxpg_target(${name})
    add_dependencies(tests-${label} ${name})
    if(label STREQUAL "sim")  # other tests take longer to compile than to run
      target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:-O1>)
    endif()
    target_link_libraries(${name} PRIVATE ${arg_LINK} fluxpg_test_paths GTest::gtest_main GTest::gmock)
    if(NOT arg_TIMEOUT)
      set(arg_TIMEOUT 120)  # against a test that hangs; a busy machine is no reason
    endif()
    if(label STREQUAL "native")
      set(alone RUN_SERIAL TRUE)  # fixed ports, and steps of real etcds that are compared one by one
    endif()
    # A printed parameter can hold addresses. They would give the test a new name with each build, and its pass would be forgotten.
    gtest_discover_tests(${name} NO_PRETTY_VALUES DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60
                         PROPERTIES LABELS ${label} TIMEOUT ${arg_TIMEOUT} ${alone})
  endfunction()
endif()

set(version_source ${PROJECT_BINARY_DIR}/version.cpp)
set(write_version ${CMAKE_COMMAND} -DNUMBER=${PROJECT_VERSION} -DOUTPUT=${version_source} -P ${PROJECT_SOURCE_DIR}/base/cmake/version.cmake)
execute_process(COMMAND ${write_version})  # for clang-tidy, which runs without a build
add_custom_target(write-version ${write_version} BYPRODUCTS ${version_source} COMMENT "Reading the commit" VERBATIM)
fluxpg_module(fluxpg_version ${version_source})
set_target_properties(fluxpg_version PROPERTIES UNITY_BUILD OFF)

include(base/cmake/contract.cmake)
include(base/cmake/embed.cmake)
add_subdirectory(base)
add_subdirectory(gossip)
add_subdirectory(discovery)
add_subdirectory(etcdctl-adapter)
add_subdirectory(supervisor)
if(FLUXPG_IMAGE)
  add_subdirectory(simulation/flux-api)  # the image has only the mock, so a change to the simulator does not build it again
  include(base/cmake/image.cmake)
  return()
endif()
add_subdirectory(simulation)
if(FLUXPG_TESTS)
  add_subdirectory(database)  # the image gets it through docker/image/CMakeLists.txt
  add_subdirectory(tests)
endif()
if(CMAKE_UNITY_BUILD AND NOT FLUXPG_FUZZ)
  include(base/cmake/join.cmake)
endif()
include(base/cmake/install.cmake)
