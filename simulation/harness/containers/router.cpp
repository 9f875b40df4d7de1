#include "simulation/harness/containers/router.hpp"

#include "base/ids.hpp"
#include "simulation/harness/containers/containers.hpp"
#include "simulation/harness/containers/failure.hpp"
#include "simulation/harness/containers/flux_app.hpp"

namespace fluxpg::harness {

namespace {

// The app's network is the same on each host, so a node that announces its private address fails.
const std::string kAppNetwork = "198.19.255.0/24";
const std::string kGateway = "198.19.255.1";
const std::string kInside = "198.19.255.2";
// Only ever a source address inside the two containers.
const std::string kHomeRouter = "192.168.255.1";

constexpr const char* kHostService =
    R"(cd /srv && printf %s "$0" > hostinfo && exec python3 -m http.server 16101)";

std::string in_network(pid_t init, const std::string& script) {
  if (init <= 0)
    throw Failure{kExitUnavailable, "a container of a Flux host has ended right after its start"};
  return must_run({"nsenter", "-t", std::to_string(init), "-n", "sh", "-ec", script});
}

std::string forwarding_rules(const Machine& machine) {
  std::string rules = "*nat\n:rewrite -\n";
  for (const auto& [inside, outside] : machine.mapped) {
    for (const std::string protocol : {"tcp", "udp"}) {
      rules += "-A PREROUTING -i eth0 -d " + machine.address() + " -p " + protocol + " --dport " +
               std::to_string(outside) + " -j DNAT --to " + kInside + ":" + std::to_string(inside) +
               "\n";
    }
  }
  const std::string application = machine.subnet + "0/29";
  rules += "-A PREROUTING -i eth0 -s " + application + " -j DNAT --to " + kInside + "\n";
  rules += "-A POSTROUTING -o app -s " + application + " -j SNAT --to " + Router::kApplication +
           "\n-A POSTROUTING -o app -j rewrite\n";
  rules += "-A POSTROUTING -o eth0 -j MASQUERADE\nCOMMIT\n";
  return rules + "*filter\n-A INPUT -i app -d " + machine.address() +
         " -j DROP\n-A FORWARD -m conntrack --ctstate INVALID -j DROP\nCOMMIT\n";
}

void route_through(pid_t router, const std::string& subnet, const std::string& other) {
  // The two halves are more specific than the sandbox's own route. Applications keep the direct
  // way.
  in_network(router, "ip route add " + subnet + "0/25 via " + other);
  in_network(router, "ip route add " + subnet + "128/25 via " + other);
  in_network(router, "ip route add " + subnet + "0/29 dev eth0");
  in_network(router, "echo 0 > /proc/sys/net/ipv4/conf/eth0/accept_redirects");
  in_network(router, "iptables -w -A FORWARD -d " + other + " -j DROP");  // no hairpin
}

}  // namespace

Router::Router(const Sandbox& sandbox, const Machine& machine, const std::string& image,
               const std::string& public_address)
    : name_(machine.container + "-router") {
  const std::string answer = R"({"status":"success","data":{"appName":")" + std::string(kApp) +
                             R"(","ip":")" + public_address + "\"}}";
  Words command = {"docker",          "run",  "-d",
                   "--name",          name_,  "--network",
                   sandbox.network(), "--ip", machine.address()};
  append(command, Sandbox::label());
  append(command, {"--no-healthcheck", "--dns=127.0.0.1", "--sysctl=net.ipv4.ip_forward=1", image,
                   "sh", "-c", kHostService, answer});
  must_run(command);
  init_ = static_cast<pid_t>(
      number_from_decimal(must_run({"docker", "inspect", "-f", "{{.State.Pid}}", name_}))
          .value_or(0));
  // Without a link to the node, the local route makes the host refuse connections. Delayed packets
  // can lie outside the window that connection tracking expects.
  in_network(init_, "ip route flush exact 0/0; ip route add local " + kAppNetwork +
                        " dev lo table main metric 1000; echo 1 > "
                        "/proc/sys/net/netfilter/nf_conntrack_tcp_be_liberal; printf %s '" +
                        forwarding_rules(machine) + "' | iptables-restore --noflush");
  if (public_address != machine.address())
    route_through(init_, machine.subnet, public_address);
}

void Router::remove() const {
  must_run({"docker", "rm", "-f", "-v", name_});
}

Words Router::node_options() {
  return {"--network=none", "--dns=127.0.0.1", "--hostname=" + flux_app().name,
          "--add-host=" + flux_app().name + ":" + kInside,
          "--add-host=fluxnode.service:" + kGateway};
}

std::string Router::wait_for_link() {
  return "until grep -q '^eth0.00000000' /proc/net/route; do sleep 0.05; done";
}

void Router::connect(pid_t node) const {
  in_network(
      init_,
      "ip link del app 2> /dev/null || true; ip link add app type veth peer name eth0 netns " +
          std::to_string(node) + "; ip address add " + kGateway + "/24 dev app; ip address add " +
          kApplication + "/24 dev app; ip link set app up; iptables -w -t mangle -F PREROUTING");
  in_network(node, "ip address add " + kInside +
                       "/24 dev eth0; ip link set eth0 up; ip route add default via " + kGateway);
}

void Router::go_silent() const {
  in_network(init_, "iptables -w -t mangle -A PREROUTING -j DROP");
}

void Router::rewrite_sources(bool rewrites) const {
  in_network(init_, rewrites ? "iptables -w -t nat -A rewrite -j SNAT --to " + kHomeRouter
                             : "iptables -w -t nat -F rewrite");
}

bool Router::has_rewritten() const {
  return !in_network(init_, "iptables -w -t nat -nvxL rewrite | awk '/SNAT/ && $1 > 0'").empty();
}

}  // namespace fluxpg::harness
