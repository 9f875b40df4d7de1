// Realistic decisions for the tests of record and report.
#pragma once

#include "supervisor/core/record/record.hpp"

namespace fluxpg::record::samples {

NodeId node(std::uint8_t number);  // bytes number, number + 1, …
MemberId member(std::uint8_t number);
// A completed removal of an unlisted third voter, with two signed votes. The signatures are not
// valid.
Record removal();
Record promotion();  // open, without certificate
Founded founded();

}  // namespace fluxpg::record::samples
