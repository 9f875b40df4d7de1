#include "supervisor/cli/ui/site.hpp"

#include "base/text.hpp"
#include "supervisor/cli/ui/page_files.hpp"

namespace fluxpg::cli::ui {

namespace {

// The browser then loads nothing from elsewhere, runs no inline script but that of index.html, and
// refuses to read a string as markup.
constexpr const char* kContentPolicy =
    "default-src 'none'; script-src 'self' 'sha256-SeYyNs4mUkrMNjeRo00rP284zUct4HN3cndOXE9hGcA='; "
    "style-src 'self'; img-src 'self'; "
    "connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

const char* media_type(const std::string& path) {
  if (path.ends_with(".html"))
    return "text/html; charset=utf-8";
  if (path.ends_with(".css"))
    return "text/css; charset=utf-8";
  return path.ends_with(".svg") ? "image/svg+xml" : "text/javascript; charset=utf-8";
}

http::Page content(const http::Visit& visit, const ClusterState& state, const Now& now) {
  if (!is_loopback_host(visit.host))
    return {403,
            "Open this page as 127.0.0.1 or localhost, from another machine through `ssh -L`.\n"};
  if (visit.path == "/state.json")
    return {200, state.json(now), "application/json"};
  if (visit.path == "/events.json")
    return {200, state.events().json(), "application/json"};
  const std::string path = visit.path == "/" ? "/index.html" : visit.path;
  const std::string_view file = page_file(path);
  if (file.empty())
    return {404, "There is only one page: /\n"};
  return {200, std::string(file), media_type(path)};
}

}  // namespace

bool is_loopback_host(std::string host) {
  const std::size_t last = host.find_last_not_of("0123456789");
  if (last != std::string::npos && host[last] == ':')
    host.resize(last);
  host = lower_case(host);
  return host == "localhost" || host == "[::1]" || (is_ipv4(host) && host.starts_with("127."));
}

http::Page respond(const http::Visit& visit, const ClusterState& state, const Now& now) {
  http::Page page = content(visit, state, now);
  page.headers = {{"Content-Security-Policy", kContentPolicy},
                  {"X-Content-Type-Options", "nosniff"},
                  {"Cross-Origin-Resource-Policy", "same-origin"},
                  {"Cache-Control", "no-store"}};
  return page;
}

}  // namespace fluxpg::cli::ui
