fluxpg_test(verdict_test unit LINK fluxpg_wording SOURCES tally_test.cpp answer_test.cpp)
