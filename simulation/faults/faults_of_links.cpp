// Faults of links: cuts in one or both directions, and slow or lossy links.
#include "simulation/faults/fault_effects.hpp"

namespace fluxpg::simulation {

// Random runs don't use these faults, so that older seeds still give the same run. Use them with
// `--faults`.
std::vector<FaultKind> faults_of_gossip() {
  return {
      {"gossip-cut-off", "all gossip of the host is cut; etcd still works",
       [](Sim& s, std::size_t h, Duration d) {
         for (std::size_t i = 0; i < s.hosts(); ++i) {
           if (i != h)
             cut_gossip(s, h, i, d), cut_gossip(s, i, h, d);
         }
       }},
      {"gossip-one-way-cut", "gossip is cut in one direction of one link; etcd still works",
       [](Sim& s, std::size_t h, Duration d) { cut_gossip(s, h, other(s, h), d); }},
  };
}

std::vector<FaultKind> faults_of_links() {
  return {
      {"host-cut-off", "all links of the host are cut",
       [](Sim& s, std::size_t h, Duration d) { split(s, d, {h}); }},
      {"minority-cut-off", "two hosts are cut off from the others",
       [](Sim& s, std::size_t h, Duration d) {
         split(s, d, {h, other(s, h)});
       }},
      {"one-link-cut", "the link between two hosts is cut; all other links work",
       [](Sim& s, std::size_t h, Duration d) { cut_both(s, h, other(s, h), d); }},
      {"one-way-cut", "one direction of one link is cut",
       [](Sim& s, std::size_t h, Duration d) { cut(s, h, other(s, h), d); }},
      {"deaf", "the host can send, but receives nothing",
       [](Sim& s, std::size_t h, Duration d) {
         for (std::size_t i = 0; i < s.hosts(); ++i) {
           if (i != h)
             cut(s, i, h, d);
         }
       }},
      {"mute", "the host receives, but cannot send",
       [](Sim& s, std::size_t h, Duration d) {
         for (std::size_t i = 0; i < s.hosts(); ++i) {
           if (i != h)
             cut(s, h, i, d);
         }
       }},
      {"chain", "each host reaches only its two neighbours",
       [](Sim& s, std::size_t, Duration d) {
         for (std::size_t a = 0; a < s.hosts(); ++a) {
           for (std::size_t b = a + 2; b < s.hosts(); ++b)
             cut_both(s, a, b, d);
         }
       }},
      {"slow-host", "packets of the host take 300 to 900 ms",
       [](Sim& s, std::size_t h, Duration d) {
         degrade(s, h, d, {milliseconds(300), milliseconds(600), 0, 0});
       }},
      {"lossy-host", "30 % of the host's gossip is lost",
       [](Sim& s, std::size_t h, Duration d) {
         degrade(s, h, d, {milliseconds(1), milliseconds(20), 300, 0});
       }},
      {"doubling-host", "half of the host's gossip arrives twice",
       [](Sim& s, std::size_t h, Duration d) {
         degrade(s, h, d, {milliseconds(1), milliseconds(200), 0, 500});
       }},
      {"reordering-host", "the host's gossip takes up to 3 s and arrives out of order",
       [](Sim& s, std::size_t h, Duration d) {
         degrade(s, h, d, {milliseconds(1), seconds(3), 0, 0});
       }},
      {"partial-quorum-loss", "all hosts reach one host, but not each other",
       [](Sim& s, std::size_t h, Duration d) { star(s, h, d); }},
      {"partial-constrained", "etcd's leader is isolated, and the others reach only one host",
       [](Sim& s, std::size_t h, Duration d) {
         const std::size_t leader = s.leader_host();
         if (leader < s.hosts() && leader != h)
           cut_off(s, leader, d);
         star(s, h, d);
       }},
      {"one-way-loss", "half of the packets from one host to another are lost; the answers arrive",
       [](Sim& s, std::size_t h, Duration d) {
         const std::size_t to = other(s, h);
         s.network().set_one_way(h, to, {milliseconds(1), milliseconds(20), 500, 0});
         s.at(d, [&s, h, to] { s.network().reset_one_way(h, to); });
       }},
  };
}

}  // namespace fluxpg::simulation
