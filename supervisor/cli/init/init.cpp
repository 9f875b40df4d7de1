#include "supervisor/cli/init/init.hpp"

#include <sysexits.h>

#include <cstdio>

#include "base/text.hpp"
#include "supervisor/cli/init/deployment.hpp"

namespace fluxpg::init {

namespace {

int refuse(int exit, const std::string& sentence) {
  std::fprintf(stderr, "%s\n", printable(sentence).c_str());
  return exit;
}

int for_flux(const Request& request) {
  const auto component = flux_component(request);
  if (!component)
    return refuse(EX_USAGE, component.error());
  if (std::puts(component->text.c_str()) < 0 || std::fflush(stdout) != 0)
    return refuse(EX_CANTCREAT, "The output cannot be written.");
  if (request.image.empty())
    std::fputs("Put your image into repotag, or name it with --image.\n", stderr);
  std::fputs(
      "Keep a copy of these secrets. Turn on the app's option Enterprise before you register it. "
      "Otherwise the Flux API shows them to everybody, and the nodes make no database.\n",
      stderr);
  std::fputs("A private image needs USER:TOKEN in repoauth, which only Enterprise apps may have.\n",
             stderr);
  std::fputs(
      "All components of an app together may have 15 cores, 59000 MB of memory and 820 GB of "
      "disk.\n",
      stderr);
  std::fprintf(stderr, "%s\n", component->advice.c_str());
  return 0;
}

int for_own_hosts(const Request& request) {
  const auto env = env_file(request);
  if (!env)
    return refuse(EX_USAGE, env.error());
  if (const auto written = write_host_files(request.folder, env->text); !written)
    return refuse(EX_CANTCREAT, written.error());
  std::puts(
      "Wrote docker-compose.yml, and .env with new secrets. Copy both into a folder on every host, "
      "and run there:\n"
      "  docker-compose up -d\n"
      "  docker exec fluxpg fluxpgctl status");
  std::puts(env->advice.c_str());
  return 0;
}

}  // namespace

int run(const Request& request) {
  return request.flux ? for_flux(request) : for_own_hosts(request);
}

}  // namespace fluxpg::init
