// Makes and checks the SCRAM verifiers in which PostgreSQL stores passwords.
#pragma once

#include <string>

namespace fluxpg::daemon::scram {

std::string hmac(const std::string& key, const std::string& text);

// For a role that logs in. libpq first normalises a password that is not ASCII, as clients do. A
// verifier stays as it is.
std::string for_login(const std::string& password);
// Of exactly these bytes.
std::string of_bytes(const std::string& password);
// True if the verifier is of exactly these bytes, or is the password itself.
bool matches(const std::string& verifier, const std::string& password);

}  // namespace fluxpg::daemon::scram
