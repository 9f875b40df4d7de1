#include "base/http/messages.hpp"

#include <strings.h>

#include <algorithm>
#include <sstream>
#include <vector>

#include "base/http/url.hpp"

namespace fluxpg::http {

namespace {

std::map<std::string, std::string> parameters_of(std::string query) {
  std::ranges::replace(query, '+', ' ');
  std::map<std::string, std::string> parameters;
  std::istringstream parts(query);
  for (std::string part; std::getline(parts, part, '&');) {
    const std::size_t equals = part.find('=');
    const std::string value = equals == std::string::npos ? "" : part.substr(equals + 1);
    parameters.emplace(percent_decoded(part.substr(0, equals)), percent_decoded(value));
  }
  parameters.erase("");
  return parameters;
}

// Empty if there is none, or several.
std::string host_among(std::istream& headers) {
  constexpr std::string_view kName = "host:";
  std::vector<std::string> hosts;
  for (std::string line; std::getline(headers, line) && line != "\r";) {
    if (::strncasecmp(line.c_str(), kName.data(), kName.size()) != 0)
      continue;
    std::string host = line.substr(kName.size());
    host.erase(0, host.find_first_not_of(" \t"));
    host.erase(host.find_last_not_of(" \t\r") + 1);
    hosts.push_back(std::move(host));
  }
  return hosts.size() == 1 ? hosts.front() : "";
}

// Clients show it beside the number. It may be empty.
const char* phrase_of(int status) {
  static const std::map<int, const char*> kPhrases = {{200, "OK"},
                                                      {400, "Bad Request"},
                                                      {403, "Forbidden"},
                                                      {404, "Not Found"},
                                                      {405, "Method Not Allowed"},
                                                      {500, "Internal Server Error"},
                                                      {503, "Service Unavailable"}};
  const auto found = kPhrases.find(status);
  return found == kPhrases.end() ? "" : found->second;
}

std::string head_of(const Page& page) {
  std::string head =
      "HTTP/1.1 " + std::to_string(page.status) + " " + phrase_of(page.status) + "\r\n";
  std::map<std::string, std::string> headers = page.headers;
  headers["Connection"] = "close";
  headers["Content-Length"] = std::to_string(page.body.size());
  headers["Content-Type"] = page.type;
  for (const auto& [name, value] : headers)
    head.append(name).append(": ").append(value).append("\r\n");
  return head + "\r\n";
}

// A page that fails must not end the program that serves it.
Page page_for(const Visit& visit, const Server::Handler& handler) {
  try {
    return handler(visit);
  } catch (const std::exception&) {
    return {.status = 500};
  }
}

}  // namespace

std::string answer_to(const std::string& head, const std::string& from,
                      const Server::Handler& handler) {
  std::istringstream lines(head);
  std::string first_line;
  std::getline(lines, first_line);
  std::string method;
  std::string target;
  std::string version;
  std::string more;
  std::istringstream(first_line) >> method >> target >> version >> more;
  if ((version != "HTTP/1.0" && version != "HTTP/1.1") || !more.empty())
    return head_of({.status = 400});

  Page page{.status = 405,
            .body = "Only GET and HEAD are allowed.\n",
            .headers = {{"Allow", "GET, HEAD"}}};
  if (method == "GET" || method == "HEAD") {
    const std::size_t mark = target.find('?');
    const std::string query = mark == std::string::npos ? "" : target.substr(mark + 1);
    page = page_for(
        {percent_decoded(target.substr(0, mark)), parameters_of(query), host_among(lines), from},
        handler);
  }
  return method == "HEAD" ? head_of(page) : head_of(page) + page.body;
}

}  // namespace fluxpg::http
