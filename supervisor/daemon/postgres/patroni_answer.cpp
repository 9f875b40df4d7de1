#include "supervisor/daemon/postgres/patroni_answer.hpp"

#include <sodium.h>

#include "supervisor/daemon/os/node_files.hpp"

namespace fluxpg::runtime {

http::Request ask_own_patroni(const Settings& settings, const std::string& path, Duration deadline) {
  http::Request request;
  request.url = "https://localhost:" + std::to_string(settings.ports.patroni) + path;
  request.resolve_to = "127.0.0.2";
  request.tls = http::Tls{postgres_tls(settings).ca, "", ""};
  request.deadline = deadline;
  request.max_body = kMaxPatroniAnswer;
  return request;
}

http::Request tell_own_patroni(const Settings& settings, const std::string& path, std::string body, Duration deadline) {
  http::Request request = ask_own_patroni(settings, path, deadline);
  request.method = "POST";
  request.headers = {"Content-Type: application/json", basic_auth("postgres", settings.superuser_password)};
  request.body = std::move(body);
  return request;
}

http::Request ask_other_patroni(const Settings& settings, const Endpoint& at, Duration deadline) {
  const PostgresTls tls = postgres_tls(settings);
  http::Request request;
  request.url = "https://" + to_text(at) + "/patroni";
  request.tls = http::Tls{tls.ca, tls.certificate, tls.key};
  request.deadline = deadline;
  request.max_body = kMaxPatroniAnswer;
  return request;
}

std::string basic_auth(const std::string& user, const std::string& password) {
  const std::string plain = user + ":" + password;
  std::string coded(sodium_base64_ENCODED_LEN(plain.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
  sodium_bin2base64(coded.data(), coded.size(), reinterpret_cast<const unsigned char*>(plain.data()), plain.size(),
                    sodium_base64_VARIANT_ORIGINAL);
  coded.pop_back();  // sodium adds a zero byte
  return "Authorization: Basic " + coded;
}

}  // namespace fluxpg::runtime
