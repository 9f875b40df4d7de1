// Reads and writes the JSON of bulletins and of other programs. Templates, so that this header does
// not include a JSON library.
#pragma once

#include <optional>
#include <string>

namespace fluxpg::daemon {

// Empty if the field is missing or not a text.
template <class Json>
std::string text_at(const Json& object, const char* key) {
  const auto found = object.find(key);
  return found != object.end() && found->is_string() ? found->template get<std::string>() : "";
}

// nullopt: the text is not JSON, or not of this type.
template <class Json, class Value>
std::optional<Value> value_from_json(const std::string& text) try {
  return Json::parse(text).template get<Value>();
} catch (const typename Json::exception&) {
  return std::nullopt;
}

// One line. Invalid UTF-8 is replaced, because it would throw otherwise.
template <class Json>
std::string ascii_json(const Json& json) {
  return json.dump(-1, ' ', true, Json::error_handler_t::replace);
}

template <class Json, class Value>
Json without_defaults(const Value& value) {
  static const Json kDefaults = Value{};
  Json json = value;
  for (const auto& [name, usual] : kDefaults.items()) {
    if (json[name] == usual)
      json.erase(name);
  }
  return json;
}

}  // namespace fluxpg::daemon
