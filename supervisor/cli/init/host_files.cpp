// Makes the two files that each of the user's own hosts gets.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <tuple>

#include "base/descriptor.hpp"
#include "base/endpoint.hpp"
#include "base/text.hpp"
#include "base/version.hpp"
#include "supervisor/cli/init/deployment.hpp"

namespace fluxpg::embedded {
extern const std::string_view kHostCompose;
}

namespace fluxpg::init {

namespace {

// The spelling that versions 1 and 2 of compose both read as this value, if there is one.
std::optional<std::string> for_compose(const std::string& value) {
  const auto has_any = [&](const char* signs) {
    return value.find_first_of(signs) != std::string::npos;
  };
  if (has_any("\\") || value.find("${") != std::string::npos)
    return std::nullopt;
  if (!has_any(" \t#$'\""))
    return value;
  if (!has_any("'"))
    return "'" + value + "'";
  return has_any("$\"") ? std::nullopt : std::optional("\"" + value + "\"");
}

// In the image this program is root, but the files are for the user who mounted the folder. Other
// users may not do this, and need not.
void give_to_owner_of_folder(const std::filesystem::path& path) {
  struct stat folder {};
  if (::stat(path.parent_path().c_str(), &folder) == 0)
    std::ignore = ::lchown(path.c_str(), folder.st_uid, folder.st_gid);
}

Expected<void, std::string> write_new(const std::filesystem::path& path, std::string_view text,
                                      mode_t mode) {
  const auto failure = [&](int error) {
    return unexpected(path.string() + " cannot be written: " + std::strerror(error) + ".");
  };
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
  if (!file)
    return failure(errno);
  errno = ENOSPC;  // a short write sets none
  if (::write(file.get(), text.data(), text.size()) != std::ssize(text) ||
      ::fsync(file.get()) != 0) {
    const int error = errno;
    ::unlink(path.c_str());
    return failure(error);
  }
  give_to_owner_of_folder(path);
  return {};
}

}  // namespace

Expected<Output, std::string> env_file(const Request& request) {
  const std::string nodes = joined(words_of(joined(request.nodes, ","), ", \t\r\n"), ",");
  if (nodes.empty())
    return unexpected("init needs --nodes with the names or addresses of your hosts, or --flux.");
  auto deployment = make_deployment(
      {{"APP_NAME", request.app.empty() ? "postgres-cluster" : request.app},
       {"NODES", nodes},
       {"FLUXPG_IMAGE",
        request.image.empty() ? std::string("fluxpg:") + release_number() : request.image},
       {"POSTGRES_DB", "appdb"},
       {"POSTGRES_USER", "app"}},
      request);
  if (!deployment)
    return unexpected(deployment.error());
  // One name may stand for several nodes, but one address cannot.
  if (is_ipv4(nodes))
    deployment->variables.emplace("EXPECTED_NODES", "1");
  if (const auto port = deployment->settings.metrics_port;
      port != 0 && port != daemon::Settings().metrics_port)
    deployment->variables.emplace("PUBLISHED_METRICS_PORT", std::to_string(port));
  std::string text =
      "# The same on every host. It holds the cluster's secrets, so keep it private, and keep a "
      "copy.\n";
  for (const auto& [name, value] : deployment->variables) {
    const auto spelt = for_compose(value);
    if (!spelt)
      return unexpected(name +
                        " has a backslash, ${ or a mix of quotes, which each version of compose "
                        "reads differently.");
    text += name + "=" + *spelt + "\n";
  }
  return Output{text, how_to_connect(deployment->settings, "127.0.0.1")};
}

Expected<void, std::string> write_host_files(const std::string& folder, const std::string& env) {
  std::error_code error;
  auto path = std::filesystem::absolute(folder, error).lexically_normal();
  if (!path.has_filename())
    path = path.parent_path();
  if (path == "/")
    return unexpected(
        "init does not write into /. In the image, mount a folder: docker run -v "
        "\"$PWD:/work\" -w /work ...");
  if (std::filesystem::create_directories(path, error))
    give_to_owner_of_folder(path);
  if (error)
    return unexpected("The folder " + folder + " cannot be made: " + error.message() + ".");
  // Compose might read a file with one of the other names instead of ours.
  for (const char* name :
       {".env", "docker-compose.yml", "docker-compose.yaml", "compose.yml", "compose.yaml"}) {
    if (std::filesystem::exists(std::filesystem::symlink_status(path / name, error)))
      return unexpected((path / name).string() +
                        " exists, so nothing was written: name another folder with --dir.");
  }
  if (auto written = write_new(path / ".env", env, 0600); !written)
    return written;
  auto written = write_new(path / "docker-compose.yml", embedded::kHostCompose, 0644);
  if (!written)
    std::filesystem::remove(path / ".env", error);
  return written;
}

}  // namespace fluxpg::init
