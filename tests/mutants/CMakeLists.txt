include(${PROJECT_SOURCE_DIR}/tests/cmake/script_test.cmake)
fluxpg_script_test(Mutants.SwitchesFitTheirPlaces unit 120 /usr/bin/python3 -m pytest -q ${CMAKE_CURRENT_SOURCE_DIR}/test_mutate.py)
