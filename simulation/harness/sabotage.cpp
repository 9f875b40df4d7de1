#include "simulation/harness/sabotage.hpp"

#include <filesystem>

#include "simulation/harness/containers/failure.hpp"

namespace fluxpg::harness {

namespace {

constexpr const char* kSleep = "#!/bin/sh\nexec sleep infinity\n";

// Works like the original shell updater: removes a member as soon as one answer of the API lacks
// it.
constexpr const char* kEvictAtOnce = R"(#!/usr/bin/python3
import json, os, subprocess, time, urllib.request
etcdctl = ["etcdctl", "--endpoints=http://127.0.0.1:2379"]
while True:
    time.sleep(2)
    try:
        url = f"{os.environ['FLUX_API_URL']}/apps/location/{os.environ['APP_NAME']}"
        rows = json.load(urllib.request.urlopen(url, timeout=5))["data"]
        listed = {"node-" + row["ip"].split(":")[0].replace(".", "-") for row in rows}
        for line in subprocess.run([*etcdctl, "member", "list"], capture_output=True, text=True).stdout.splitlines():
            member, _, name = line.split(", ")[:3]
            if listed and name not in listed:
                subprocess.run([*etcdctl, "member", "remove", member])
    except Exception as error:
        print(error, flush=True)
)";

constexpr const char* kSayHealthy = R"(#!/usr/bin/python3
import json, pathlib, socketserver
class Status(socketserver.StreamRequestHandler):
    def handle(self):
        self.rfile.readline()
        self.wfile.write(json.dumps({"body": json.dumps({"health": "healthy"})}).encode() + b"\n")
path = pathlib.Path("/run/fluxpg/status.sock")
path.unlink(missing_ok=True)
socketserver.UnixStreamServer(str(path), Status).serve_forever()
)";

}  // namespace

Words sabotaged_files(Sabotage how) {
  if (how != Sabotage::kNoLeases)
    return {};
  const std::string router = std::filesystem::read_symlink("/proc/self/exe")
                                 .replace_filename("fluxpg-router-without-leases");
  if (!std::filesystem::is_regular_file(router))
    throw Failure{kExitUnavailable, router + " is missing; build the target of this name"};
  return {router + ":/usr/local/bin/fluxpg-router:ro"};
}

void sabotage(Sabotage how, const Containers& containers, const Containers::Nodes& nodes) {
  if (how == Sabotage::kNone || how == Sabotage::kCutsDoNothing || how == Sabotage::kNoLeases)
    return;
  const char* const program = how == Sabotage::kDaemonSleeps        ? kSleep
                              : how == Sabotage::kDaemonSaysHealthy ? kSayHealthy
                                                                    : kEvictAtOnce;
  const char* const replace =
      "rm /usr/local/bin/fluxpgd && printf %s \"$0\" > /usr/local/bin/fluxpgd && chmod 755 "
      "/usr/local/bin/fluxpgd && "
      "supervisorctl restart updater";
  for (const std::size_t node : nodes) {
    const Output output = containers.exec(node, {"sh", "-c", replace, program}, minutes(1));
    if (!output.ok())
      throw Failure{kExitUnavailable, "fluxpgd cannot be replaced: " + output.err};
  }
}

}  // namespace fluxpg::harness
