// Faults that start at a certain step of a decision. Random faults almost never hit these steps.
#include "simulation/faults/fault_effects.hpp"

namespace fluxpg::simulation {

namespace {

using Event = supervisor::Say::Event;
const std::vector<Event> kDecided{Event::kRemovalDecided, Event::kAdditionDecided,
                                  Event::kPromotionDecided};
const std::vector<Event> kCalled{Event::kRemovalCalled, Event::kAdditionCalled,
                                 Event::kPromotionCalled};

// The fault must last long enough for a removal, which is decided only after the absence window and
// some more seconds.
Duration at_least(Duration lasts) {
  return std::max<Duration>(lasts, seconds(140));
}

void lose_until_decided(Sim& sim, std::size_t host, Duration lasts,
                        void (*then)(Sim&, std::size_t)) {
  const Duration time = at_least(lasts);
  cut_off(sim, host, time), unlist_for(sim, host, time);
  sim.when_said({Event::kRemovalDecided}, time, [&sim, host, then](std::size_t remover) {
    for (std::size_t i = 0; i < sim.hosts(); ++i)
      sim.network().heal_both(host, i);
    then(sim, remover);
  });
}

}  // namespace

std::vector<FaultKind> faults_of_moments() {
  return {
      {"remover-dies-at-decision", "the remover's host is lost right after its next decision",
       [](Sim& s, std::size_t, Duration d) {
         s.when_said(kDecided, at_least(d), [&s](std::size_t remover) {
           s.vanish(remover), start_again(s, remover, seconds(25));
         });
       }},
      {"remover-stops-at-decision",
       "the remover is stopped after its next decision, for longer than its lease",
       [](Sim& s, std::size_t, Duration d) {
         s.when_said(kDecided, at_least(d), [&s](std::size_t remover) {
           s.pause(remover), go_on(s, remover, seconds(12));
         });
       }},
      {"remover-crashes-at-call", "the remover's fluxpgd dies during its next membership call",
       [](Sim& s, std::size_t, Duration d) {
         s.when_said(kCalled, at_least(d), [&s](std::size_t remover) {
           s.kill_daemon(remover), start_again(s, remover, seconds(15));
         });
       }},
      {"etcd-dies-at-call", "the remover's etcd dies during the next membership call",
       [](Sim& s, std::size_t, Duration d) {
         s.when_said(kCalled, at_least(d), [&s](std::size_t remover) { s.kill_etcd(remover); });
       }},
      {"victim-returns-at-decision",
       "an isolated, unlisted host returns when its removal is decided; the remover's etcd is slow",
       [](Sim& s, std::size_t h, Duration d) {
         lose_until_decided(s, h, d, [](Sim& sim, std::size_t remover) {
           sim.host(remover).etcd_delay = milliseconds(1500);
           sim.at(seconds(15), [&sim, remover] { sim.host(remover).etcd_delay = Duration{}; });
         });
       }},
      {"victim-returns-and-remover-dies",
       "an isolated, unlisted host returns when its removal is decided; the remover dies",
       [](Sim& s, std::size_t h, Duration d) {
         lose_until_decided(s, h, d, [](Sim& sim, std::size_t remover) {
           sim.kill_daemon(remover), start_again(sim, remover, seconds(15));
         });
       }},
      {"victim-returns-under-a-late-call",
       "an isolated, unlisted host returns while its removal is on the way to etcd, up to 45 s "
       "late",
       [](Sim& s, std::size_t h, Duration d) {
         const Duration late = seconds(8) + s.fault_random().below(seconds(37));
         for (std::size_t i = 0; i < s.hosts(); ++i)
           s.host(i).removal_delay = late;
         s.at(at_least(d) + seconds(60), [&s] {
           for (std::size_t i = 0; i < s.hosts(); ++i)
             s.host(i).removal_delay = Duration{};
         });
         const Duration time = at_least(d);
         cut_off(s, h, time), unlist_for(s, h, time);
         s.when_said({Event::kRemovalCalled}, time, [&s, h](std::size_t) {
           s.at(seconds(1), [&s, h] {
             for (std::size_t i = 0; i < s.hosts(); ++i)
               s.network().heal_both(h, i);
           });
         });
       }},
      {"remover-loses-its-key-under-a-late-call",
       "the same, and the remover is stopped until another node is remover",
       [](Sim& s, std::size_t h, Duration d) {
         const Duration late = seconds(20) + s.fault_random().below(seconds(25));
         for (std::size_t i = 0; i < s.hosts(); ++i)
           s.host(i).removal_delay = late;
         s.at(at_least(d) + seconds(60), [&s] {
           for (std::size_t i = 0; i < s.hosts(); ++i)
             s.host(i).removal_delay = Duration{};
         });
         const Duration time = at_least(d);
         cut_off(s, h, time), unlist_for(s, h, time);
         s.when_said({Event::kRemovalCalled}, time, [&s, h](std::size_t remover) {
           s.kill_daemon(remover), start_again(s, remover, seconds(40));
           s.at(seconds(1), [&s, h] {
             for (std::size_t i = 0; i < s.hosts(); ++i)
               s.network().heal_both(h, i);
           });
         });
       }},
  };
}

}  // namespace fluxpg::simulation
