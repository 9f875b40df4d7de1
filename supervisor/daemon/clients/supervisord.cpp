#include "supervisor/daemon/clients/supervisord.hpp"

#include <tinyxml2.h>

namespace fluxpg::daemon {

namespace {

constexpr std::size_t kMaxSupervisordAnswer = 256 * 1024;
constexpr Duration kSupervisordDeadline = seconds(3);

std::function<void(Expected<std::string, RpcError>)> as_flag(Supervisord::OnDone done) {
  return [done = std::move(done)](Expected<std::string, RpcError> body) {
    done(body.and_then(parse_flag));
  };
}

using supervisor::Process;
using tinyxml2::XMLConstHandle, tinyxml2::XMLElement;

std::unexpected<RpcError> not_understood(const std::string& what) {
  return std::unexpected<RpcError>(RpcError{0, "supervisord sent an unexpected answer: " + what});
}

// Reads <value><int>7</int></value>, <value><string>a</string></value> or <value>a</value>.
std::string scalar(const XMLElement* value) {
  if (value == nullptr)
    return "";
  const XMLElement* typed = value->FirstChildElement();
  const char* text = typed == nullptr ? value->GetText() : typed->GetText();
  return text == nullptr ? "" : text;
}

int number(const XMLElement* value) {
  const std::string text = scalar(value);
  try {
    return std::stoi(text);
  } catch (const std::exception&) {
    return -1;
  }
}

const XMLElement* member(const XMLElement* structure, std::string_view name) {
  for (const XMLElement* m = structure->FirstChildElement("member"); m != nullptr;
       m = m->NextSiblingElement("member")) {
    const XMLElement* label = m->FirstChildElement("name");
    if (label != nullptr && label->GetText() != nullptr && name == label->GetText())
      return m->FirstChildElement("value");
  }
  return nullptr;
}

// The <value> of a successful answer. A fault becomes an error.
Expected<const XMLElement*, RpcError> answer_value(tinyxml2::XMLDocument& document,
                                                   const std::string& body) {
  if (document.Parse(body.data(), body.size()) != tinyxml2::XML_SUCCESS)
    return not_understood("not XML.");
  const XMLElement* response = document.FirstChildElement("methodResponse");
  if (response == nullptr)
    return not_understood("no methodResponse.");
  if (const XMLElement* fault = response->FirstChildElement("fault")) {
    const XMLElement* structure =
        XMLConstHandle(fault).FirstChildElement("value").FirstChildElement("struct").ToElement();
    if (structure == nullptr)
      return not_understood("a fault without a code.");
    return unexpected(
        RpcError{number(member(structure, "faultCode")), scalar(member(structure, "faultString"))});
  }
  const XMLElement* value = XMLConstHandle(response)
                                .FirstChildElement("params")
                                .FirstChildElement("param")
                                .FirstChildElement("value")
                                .ToElement();
  if (value == nullptr)
    return not_understood("no value.");
  return value;
}

// State codes from supervisord's documentation. After BACKOFF (30), supervisord starts the program
// again by itself. STOPPING (40) counts as running, because its files are still in use.
Process process_from(int state, int exit_status) {
  switch (state) {
    case 0:
      return {Process::State::kStopped, 0};
    case 10:
    case 30:
      return {Process::State::kStarting, 0};
    case 20:
    case 40:
      return {Process::State::kRunning, 0};
    case 100:
    case 200:
      return {Process::State::kExited, exit_status};
    default:
      return {Process::State::kUnknown, 0};
  }
}

std::string escaped(std::string_view text) {
  std::string result;
  for (const char c : text)
    result += c == '<' ? "&lt;" : c == '&' ? "&amp;" : c == '>' ? "&gt;" : std::string(1, c);
  return result;
}

}  // namespace

std::string method_call(std::string_view method, const std::vector<std::string>& strings,
                        bool with_wait_false) {
  std::string xml = "<?xml version=\"1.0\"?><methodCall><methodName>supervisor." +
                    std::string(method) + "</methodName><params>";
  for (const auto& text : strings)
    xml += "<param><value><string>" + escaped(text) + "</string></value></param>";
  if (with_wait_false)
    xml += "<param><value><boolean>0</boolean></value></param>";
  return xml + "</params></methodCall>";
}

Expected<Programs, RpcError> parse_programs(const std::string& body) {
  tinyxml2::XMLDocument document;
  const auto value = answer_value(document, body);
  if (!value)
    return unexpected(value.error());
  const XMLElement* data =
      XMLConstHandle(*value).FirstChildElement("array").FirstChildElement("data").ToElement();
  if (data == nullptr)
    return not_understood("no list of processes.");
  Programs programs;
  for (const XMLElement* v = data->FirstChildElement("value"); v != nullptr;
       v = v->NextSiblingElement("value")) {
    const XMLElement* structure = v->FirstChildElement("struct");
    const std::string name = structure == nullptr ? "" : scalar(member(structure, "name"));
    if (name.empty())
      return not_understood("a process without a name.");
    programs[name] =
        process_from(number(member(structure, "state")), number(member(structure, "exitstatus")));
  }
  return programs;
}

Expected<bool, RpcError> parse_flag(const std::string& body) {
  tinyxml2::XMLDocument document;
  const auto value = answer_value(document, body);
  if (!value)
    return unexpected(value.error());
  return scalar(*value) == "1";
}

void Supervisord::ask(std::string body, std::function<void(Expected<std::string, RpcError>)> done) {
  http::Request request;
  request.method = "POST";
  request.url = "http://localhost/RPC2";
  request.headers = {"Content-Type: text/xml"};
  request.body = std::move(body);
  request.deadline = kSupervisordDeadline;
  request.max_body = kMaxSupervisordAnswer;
  request.unix_socket = socket_;
  client_.start(
      std::move(request), [done = std::move(done), socket = socket_](http::Result result) {
        if (!result)
          return done(unexpected(RpcError{0, "supervisord does not answer on " + socket + "."}));
        if (result->status != 200)
          return done(unexpected(
              RpcError{0, "supervisord answers HTTP " + std::to_string(result->status) + "."}));
        done(std::move(result->body));
      });
}

void Supervisord::programs(OnPrograms done) {
  ask(method_call("getAllProcessInfo", {}, false),
      [done = std::move(done)](Expected<std::string, RpcError> body) {
        done(body.and_then(parse_programs));
      });
}

void Supervisord::start(const std::string& program, OnDone done) {
  ask(method_call("startProcess", {program}, true), as_flag(std::move(done)));
}
void Supervisord::stop(const std::string& program, OnDone done) {
  ask(method_call("stopProcess", {program}, true), as_flag(std::move(done)));
}
void Supervisord::signal(const std::string& program, const std::string& signal, OnDone done) {
  ask(method_call("signalProcess", {program, signal}, false), as_flag(std::move(done)));
}

}  // namespace fluxpg::daemon
