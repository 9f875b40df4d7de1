// Keeps secrets, statements and rows out of a report. What is not known to be harmless is left out.
// No I/O.
#pragma once

#include <string>
#include <vector>

#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::doctor {

// Our sentences and Patroni's quote a value or another program after a colon, an equals sign, a
// bracket or a quotation mark. Returns what comes before that.
std::string own_words(const std::string& sentence);

// True if the sentence of a problem with this code has only our own words, names of nodes,
// addresses and numbers.
bool quotes_nothing(const std::string& code);

// True if the daemon would refuse any secret as the value of this variable.
bool is_harmless_variable(const std::string& name);

// The second line of defence: replaces each value of a variable, and each part of one, by three
// stars.
class SecretFilter {
 public:
  // With `are_valid`, the daemon has accepted the variables, and the harmless ones stay. `more` are
  // secrets from other places.
  SecretFilter(const daemon::Variables& variables, bool are_valid,
               const std::vector<std::string>& more = {});
  std::string operator()(std::string text) const;

 private:
  void add(const std::string& value);

  std::vector<std::string> secrets_;  // the longest first, because one may contain another
};

// The time, the severity and the error's code, as far as the line has them. Empty if it does not
// begin a message.
std::string outline_of_postgres_line(const std::string& line);
// For a line of any other program.
std::string outline_of_line(const std::string& program, const std::string& line);

}  // namespace fluxpg::doctor
