// Faults of hosts, processes, disks and clocks.
#include <memory>

#include "simulation/faults/fault_effects.hpp"

namespace fluxpg::simulation {

std::vector<FaultKind> faults_of_hosts() {
  return {
      {"host-vanishes", "the host loses power or network, and comes back later",
       [](Sim& s, std::size_t h, Duration d) { s.vanish(h), start_again(s, h, d); }},
      {"container-killed", "all processes of the container die",
       [](Sim& s, std::size_t h, Duration d) { s.stop_container(h), start_again(s, h, d); }},
      {"daemon-killed", "fluxpgd dies; etcd continues",
       [](Sim& s, std::size_t h, Duration d) { s.kill_daemon(h), start_again(s, h, d); }},
      {"daemon-crashes-at-action", "fluxpgd dies between two of its actions",
       [](Sim& s, std::size_t h, Duration d) {
         s.host(h).crash_in = s.fault_random().below(40), start_again(s, h, d);
       }},
      {"etcd-killed", "etcd dies; fluxpgd continues",
       [](Sim& s, std::size_t h, Duration) { s.kill_etcd(h); }},
      {"disk-lost", "the container loses its disks, and starts with a new id at the same address",
       [](Sim& s, std::size_t h, Duration d) {
         s.stop_container(h), s.lose_disk(h), start_again(s, h, d);
       }},
      {"processes-stopped", "SIGSTOP to all processes: connections open, but nothing answers",
       [](Sim& s, std::size_t h, Duration d) { s.pause(h), go_on(s, h, at_most(d, seconds(50))); }},
      {"short-stop", "SIGSTOP to all processes for a few seconds",
       [](Sim& s, std::size_t h, Duration) {
         s.pause(h), go_on(s, h, seconds(1) + s.fault_random().below(seconds(6)));
       }},
      {"machine-suspended", "the machine is suspended, and its steady clock stops",
       [](Sim& s, std::size_t h, Duration d) {
         s.suspend(h), go_on(s, h, at_most(d, seconds(50)));
       }},
      {"clock-jumps-ahead", "the wall clock jumps ahead by an hour",
       [](Sim& s, std::size_t h, Duration) { s.jump_wall_clock(h, std::chrono::hours(1)); }},
      {"clock-jumps-back", "the wall clock jumps back by a day",
       [](Sim& s, std::size_t h, Duration) { s.jump_wall_clock(h, std::chrono::hours(-24)); }},
      {"daemon-crashes-after-persist", "fluxpgd dies right after it saved its state",
       [](Sim& s, std::size_t h, Duration d) {
         s.host(h).crash_at_persist = true;
         s.at(d, [&s, h] { s.host(h).crash_at_persist = false; });
         start_again(s, h, d);
       }},
      {"slow-disk", "each write of fluxpgd takes 0.2 to 4 s",
       [](Sim& s, std::size_t h, Duration d) {
         s.host(h).disk_delay = milliseconds(200) + s.fault_random().below(milliseconds(3800));
         s.at(d, [&s, h] { s.host(h).disk_delay = Duration{}; });
       }},
      {"old-disk-copy", "the container restarts with an older copy of its disk",
       [](Sim& s, std::size_t h, Duration d) {
         const auto copy = std::make_shared<Sim::DiskCopy>(s.copy_disk(h));
         s.at(d - milliseconds(500), [&s, h, copy] {
           s.stop_container(h);
           // Only a copy of the same etcd member. After any other copy, an operator must act (see
           // docs/reference/guarantees.md).
           const auto seat = s.etcd().identity(h);
           const bool same =
               seat && copy->etcd && *seat == std::pair{copy->etcd->cluster, copy->etcd->member};
           if (same && copy->persistent.restore_order() == nullptr)
             s.restore_disk(h, *copy);
         });
         start_again(s, h, d);
       }},
      {"daemon-hangs", "SIGSTOP to fluxpgd; etcd continues",
       [](Sim& s, std::size_t h, Duration d) { s.pause_daemon(h), go_on(s, h, d); }},
      {"etcd-hangs", "SIGSTOP to etcd; fluxpgd continues",
       [](Sim& s, std::size_t h, Duration d) { s.pause_etcd(h), go_on(s, h, d); }},
      {"slow-process", "fluxpgd and etcd run for only 0.3 s of each second",
       [](Sim& s, std::size_t h, Duration d) {
         for (Duration t{}; t < at_most(d, seconds(60)); t += seconds(1)) {
           s.at(t, [&s, h] { s.pause(h); });
           go_on(s, h, t + milliseconds(700));
         }
       }},
      {"boot-clock-leaps", "boot and steady clock jump ahead by up to 90 s, without a suspension",
       [](Sim& s, std::size_t h, Duration) {
         s.leap_clock(h, seconds(1) + s.fault_random().below(seconds(89)));
       }},
      {"address-changes",
       "the container is created again at another address; the old one stays listed for a while",
       [](Sim& s, std::size_t h, Duration d) {
         const std::string old = s.host(h).address;
         s.stop_container(h), s.change_address(h), s.flux().list(s.host(h).address);
         start_again(s, h, seconds(2));
         s.at(d, [&s, old] { s.flux().unlist(old); });
       }},
  };
}

}  // namespace fluxpg::simulation
