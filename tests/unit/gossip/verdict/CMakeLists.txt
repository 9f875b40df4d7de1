fluxpg_test(verdict_test quick LINK fluxpg_wording SOURCES tally_test.cpp answer_test.cpp)
