#include "simulation/flux-api/front.hpp"

#include <functional>
#include <mutex>
#include <regex>

#include "base/http/microhttpd.hpp"
#include "simulation/flux-api/holds.hpp"

namespace fluxpg::flux_api {
namespace {

// Connections that hang at the same time; one more closes the oldest.
constexpr std::size_t kMaxHeld = 64;
constexpr std::size_t kMaxBody = 16 << 20;  // size of a PUT
constexpr std::size_t kHuge = 200'000'000;  // bytes
constexpr std::size_t kBlock = 64 << 10;    // bytes of a streamed answer that are sent at once
constexpr int kIdleSeconds = 30;            // each connection has a thread

WallPoint wall_now() {
  return WallPoint(
      std::chrono::duration_cast<Duration>(std::chrono::system_clock::now().time_since_epoch()));
}

// Returns the bytes that follow `offset`. None closes the connection.
using Stream = std::function<std::string_view(std::size_t offset)>;

MHD_Response* streamed(std::size_t size, Stream stream) {
  const auto read = [](void* self, std::uint64_t offset, char* buffer, std::size_t room) {
    const std::string_view part = (*static_cast<Stream*>(self))(offset);
    return part.empty() ? MHD_CONTENT_READER_END_WITH_ERROR
                        : static_cast<ssize_t>(part.copy(buffer, room));
  };
  const auto end = [](void* self) { delete static_cast<Stream*>(self); };
  return MHD_create_response_from_callback(size, kBlock, read, new Stream(std::move(stream)), end);
}

std::string_view endless_rows(std::size_t offset) {
  static const std::string rows = [] {
    std::string text;
    while (text.size() < kBlock / 2)
      text += R"({"name":"huge","ip":"198.18.0.1:16127"},)";
    return text;
  }();
  return offset == 0 ? std::string_view(R"({"status":"success","data":[)") : rows;
}

}  // namespace

class Front::Impl {
 public:
  explicit Impl(Model model) : model_(std::move(model)) {}
  ~Impl() { holds_.end(); }

  Expected<std::uint16_t, std::string> listen(const Endpoint& where) {
    auto listener = http::listen(
        where, MHD_USE_AUTO_INTERNAL_THREAD | MHD_USE_THREAD_PER_CONNECTION,
        {.on_request = on_request, .self = this},
        {{MHD_OPTION_NOTIFY_COMPLETED, reinterpret_cast<std::intptr_t>(on_completed), nullptr},
         {MHD_OPTION_CONNECTION_TIMEOUT, kIdleSeconds, nullptr}});
    if (!listener)
      return unexpected("Cannot listen on " + to_text(where) + ": " + listener.error() + ".");
    listener_ = std::move(*listener);
    return http::port_of(listener_);
  }

 private:
  // The library calls it for the headers, for each part of the body, and at the end.
  static MHD_Result on_request(void* self, MHD_Connection* connection, const char* path,
                               const char* method, const char*, const char* part,
                               std::size_t* part_size, void** state) {
    if (*state == nullptr) {
      *state = new std::string;
      return MHD_YES;
    }
    std::string& body = *static_cast<std::string*>(*state);
    if (*part_size > 0) {
      if (body.size() <= kMaxBody)
        body.append(part, *part_size);
      *part_size = 0;
      return MHD_YES;
    }
    Impl& front = *static_cast<Impl*>(self);
    if (std::string_view(method) == "PUT")
      return http::respond(connection, front.put(path, body));
    const char* app = MHD_lookup_connection_value(connection, MHD_GET_ARGUMENT_KIND, "appname");
    if (const auto reply = front.reply_of_flux(path, app == nullptr ? "" : app))
      return front.deliver(connection, path, *reply);
    return http::respond(connection, front.get(path));
  }

  static void on_completed(void*, MHD_Connection*, void** state, MHD_RequestTerminationCode) {
    delete static_cast<std::string*>(*state);
  }

  // nullopt: the Flux API has no such route.
  std::optional<Reply> reply_of_flux(const std::string& path, const std::string& app_of_query) {
    const std::lock_guard lock(mutex_);
    const std::string app = path.substr(path.rfind('/') + 1);
    if (path == "/apps/location/" + app)
      return model_.location(app, wall_now());
    if (path == "/apps/appspecifications/" + app)
      return model_.specification(app);
    if (path == "/apps/permanentmessages")
      return model_.history(app_of_query, wall_now());
    return std::nullopt;
  }

  http::Page get(const std::string& path) {
    const std::lock_guard lock(mutex_);
    if (path == "/_mock/health")
      return {200, "ok\n"};
    if (path == "/_mock/state")
      return {200, model_.state() + "\n", "application/json"};
    return no_such_route();
  }

  http::Page put(const std::string& path, const std::string& body) {
    if (body.size() > kMaxBody)
      return {413, "The body has more than " + std::to_string(kMaxBody) + " bytes.\n"};
    const std::lock_guard lock(mutex_);
    std::optional<std::string> refusal;
    std::smatch backend;
    if (path == "/_mock/state") {
      refusal = model_.put_state(std::nullopt, body);
    } else if (path == "/_mock/fault") {
      refusal = model_.put_fault(body);
    } else if (std::regex_match(path, backend, std::regex(R"(/_mock/backends/(\d{1,9})/state)"))) {
      refusal = model_.put_state(std::stoul(backend[1]), body);
    } else {
      return no_such_route();
    }
    return refusal ? http::Page{400, *refusal + "\n"} : http::Page{200, "ok\n"};
  }

  static http::Page no_such_route() {
    return {404, "There is no such route; see mock-flux-api --help.\n"};
  }

  MHD_Result deliver(MHD_Connection* connection, const std::string& path, const Reply& reply) {
    http::Page page{reply.status, reply.body, reply.content_type, {{"FLUXNODE", reply.backend}}};
    switch (reply.mode) {
      case Mode::kOk:
      case Mode::kError:
      case Mode::kEmpty:
      case Mode::kHtml502:
      case Mode::kTruncated:
        break;
      case Mode::kRedirect:
        page.body.clear();
        page.headers["Location"] = path;
        break;
      case Mode::kHuge:
        return http::respond(connection, page, streamed(kHuge, endless_rows));
      case Mode::kSlow:
        return http::respond(connection, page, streamed(reply.body.size(), slowly(reply.body)));
      case Mode::kHang:
        holds_.wait(holds_.begin(), std::chrono::hours(1));
        return MHD_NO;  // closes the connection
    }
    return http::respond(connection, page);
  }

  // One byte in each second.
  Stream slowly(const std::string& body) {
    return [this, body, hold = holds_.begin()](std::size_t offset) {
      const bool goes_on = holds_.wait(hold, seconds(1));
      return std::string_view(body).substr(offset, goes_on ? 1 : 0);
    };
  }

  std::mutex mutex_;
  Model model_;
  Holds holds_{kMaxHeld, minutes(10)};
  http::Listener listener_{nullptr, MHD_stop_daemon};  // the last, so that its threads end first
};

Front::Front(Model model) : impl_(std::make_unique<Impl>(std::move(model))) {}
Front::~Front() = default;

Expected<std::uint16_t, std::string> Front::listen(const std::string& host, std::uint16_t port) {
  return impl_->listen({host, port});
}

}  // namespace fluxpg::flux_api
