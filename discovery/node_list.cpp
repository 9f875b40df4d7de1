#include "discovery/node_list.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "base/text.hpp"
#include "discovery/types.hpp"

namespace fluxpg::discovery {
namespace {

// The last three are a no-break space, a zero-width space and a byte order mark.
constexpr std::string_view kSeparators[] = {
    ",",  ";",        "\"",           "'",           "[", "]", "“", "”", "‘", "’",
    "，", "\xC2\xA0", "\xE2\x80\x8B", "\xEF\xBB\xBF"};

std::vector<std::string> typed_entries(const std::string& typed) {
  std::string text = lower_case(typed);
  for (const std::string_view separator : kSeparators) {
    for (std::size_t at = text.find(separator); at != std::string::npos;
         at = text.find(separator, at))
      std::fill_n(&text[at], separator.size(), ' ');
  }
  std::vector<std::string> entries;
  std::istringstream words(text);
  for (std::string word; words >> word;) {
    if (word.front() == '#') {
      std::getline(words, word);
    } else if (word != "-") {
      entries.push_back(word);
    }
  }
  return entries;
}

bool is_dns_name(const std::string& name) {
  if (name.size() > 253 ||
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") != std::string::npos)
    return false;
  std::istringstream labels(name);
  for (std::string label; std::getline(labels, label, '.');) {
    if (label.empty() || label.size() > 63 || label.front() == '-' || label.back() == '-')
      return false;
  }
  return true;
}

std::string fault_of_entry(const std::string& entry) {
  if (entry.find("://") != std::string::npos)
    return "is a URL, and only its host is needed";
  const auto colons = std::ranges::count(entry, ':');
  if (colons > 1)
    return "is an IPv6 address, and fluxpg supports only IPv4";
  if (colons == 1)
    return "has a port, but all nodes use the same ports, which have settings of their own";
  if (entry.find_first_not_of("0123456789./-") == std::string::npos)
    return row_from_ip(entry) ? "" : "is not the IPv4 address of one host";
  if (entry == "localhost")
    return "means another machine on each node";
  return is_dns_name(entry) ? "" : "is neither an IPv4 address nor a host name";
}

}  // namespace

Expected<std::vector<std::string>, std::string> parse_nodes(const std::string& text) {
  std::vector<std::string> entries = typed_entries(text);
  if (entries.empty())
    return unexpected(std::string("it names no node"));
  if (entries.size() > kMostNodes)
    return unexpected("it names more than " + std::to_string(kMostNodes) + " nodes");
  std::set<std::string> seen;
  for (const std::string& entry : entries) {
    // A password's line may have slipped in.
    const std::string shown = printable_ascii(cut_at(entry, '=').first.substr(0, 80));
    if (const std::string fault = fault_of_entry(entry); !fault.empty())
      return unexpected(shown + " " + fault);
    if (!seen.insert(entry.ends_with('.') ? entry : entry + ".").second)
      return unexpected(shown + " is listed twice");
  }
  return entries;
}

std::string nodes_text(const std::vector<std::string>& entries) {
  std::string text;
  for (const std::string& entry : entries)
    text.append(text.empty() ? "" : ",").append(entry);
  return text;
}

}  // namespace fluxpg::discovery
