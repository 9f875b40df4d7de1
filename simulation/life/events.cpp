#include "simulation/life/events.hpp"

#include <array>

namespace fluxpg::simulation {

namespace {

using std::chrono::hours;
using Instance = FluxApp::Instance;
using Number = FluxApp::Number;

constexpr Duration kRowLives = minutes(125);  // and its host renews it every hour
constexpr Duration kRebootMayTake = minutes(7);

Duration time_until_row_expires(FluxApp& app) {
  return app.between(kRowLives - hours(1), kRowLives);
}

std::vector<Number> managed_instances(FluxApp& app) {
  std::vector<Number> numbers;
  for (const auto& [number, instance] : app.instances()) {
    if (instance.is_managed)
      numbers.push_back(number);
  }
  return numbers;
}

// FluxOS is away for this time. If the row has expired meanwhile, it returns as the newest.
void leave_unmanaged(FluxApp& app, Number number, Duration lasts) {
  Instance& instance = app.instances().at(number);
  const std::string address = app.sim().host(instance.host).address;
  instance.is_managed = false;
  const Duration expiry = time_until_row_expires(app);
  if (expiry < lasts)
    app.after(expiry, [&app, address] { app.unlist(address); });
  app.after(lasts, number, [&app, number](Instance& returned) {
    returned.is_managed = true;
    app.sim().start_unlisted(returned.host);
    app.after(app.between(seconds(1), seconds(5)), number,
              [&app](const Instance& running) { app.list(running); });
  });
}

// Some of Flux's paths send no message, so that the row has to expire.
void host_gives_up(FluxApp& app, Number number) {
  app.remove(number,
             app.one_of(8) ? time_until_row_expires(app) : app.between(seconds(1), minutes(2)));
}

void host_crashes(FluxApp& app, Number number) {
  app.sim().vanish(app.instances().at(number).host);
  if (app.one_of(2))
    return app.destroy(number, time_until_row_expires(app));
  leave_unmanaged(app, number, app.between(minutes(2), kRowLives - hours(1)));
}

void host_reboots(FluxApp& app, Number number) {
  app.stop(number);
  const Duration takes = app.between(minutes(1), minutes(8));
  if (takes <= kRebootMayTake)
    return leave_unmanaged(app, number, takes);
  app.instances().at(number).is_managed = false;
  app.after(kRebootMayTake, number, [&app, number](const Instance& instance) {
    if (!app.kind().is_enterprise || !app.one_of(2))
      return app.destroy(number, {});
    // An Enterprise app can escape the deletion, and start days later on its old volume.
    app.unlist(app.sim().host(instance.host).address);
    leave_unmanaged(app, number, app.between(hours(1), hours(5 * 24)));
  });
}

// The container runs on, until the host gives up all its apps.
void host_loses_internet(FluxApp& app, Number number) {
  Simulation& sim = app.sim();
  const std::size_t host = app.instances().at(number).host;
  sim.host(host).is_offline = sim.host(host).lacks_api = true;
  sim.isolate(host);
  const Duration deleted_after = app.between(minutes(45), minutes(70));
  const Duration lasts = app.between(seconds(20), 2 * deleted_after);
  app.instances().at(number).is_managed = false;
  if (lasts >= deleted_after) {
    const Duration row_stays = std::max(time_until_row_expires(app) - deleted_after, Duration{});
    return app.after(deleted_after, number,
                     [&app, number, row_stays](const Instance&) { app.remove(number, row_stays); });
  }
  app.after(lasts, number, [&sim, host](Instance& instance) {
    instance.is_managed = true;
    sim.host(host).is_offline = sim.host(host).lacks_api = false;
    sim.reconnect(host);
  });
}

void api_fails_for_one_host(FluxApp& app, Number number) {
  app.sim().host(app.instances().at(number).host).lacks_api = true;
  app.after(app.between(minutes(1), hours(6)), number, [&app](const Instance& instance) {
    Host& host = app.sim().host(instance.host);
    host.lacks_api = host.is_offline;
  });
}

// Both sides reach the Flux API, and stay listed.
void network_splits(FluxApp& app, Number number) {
  Simulation& sim = app.sim();
  std::vector<bool> is_beyond(sim.hosts());
  for (std::size_t host = 0; host < sim.hosts(); ++host)
    is_beyond[host] = host == app.instances().at(number).host || app.one_of(3);
  for (std::size_t a = 0; a < sim.hosts(); ++a) {
    for (std::size_t b = 0; b < sim.hosts(); ++b) {
      if (is_beyond[a] != is_beyond[b])
        sim.network().cut(a, b);
    }
  }
  app.after(app.between(seconds(10), app.one_of(2) ? minutes(5) : minutes(90)), [&sim] {
    for (std::size_t host = 0; host < sim.hosts(); ++host) {
      if (!sim.host(host).is_offline)
        sim.reconnect(host);
    }
  });
}

// After an update, FluxOS deletes all apps if its daemon or its database starts too slowly.
void fluxos_starts_slowly(FluxApp& app, Number first) {
  for (const Number number : managed_instances(app)) {
    if (number == first || app.one_of(3))
      app.after(app.between({}, minutes(10)), number,
                [&app, number](const Instance&) { app.remove(number, seconds(1)); });
  }
}

void app_is_renewed(FluxApp& app, Number) {
  app.start_test_container();
  if (!app.kind().is_enterprise)
    return;
  // Its ciphertext differs, so all hosts restart it.
  for (const Number number : managed_instances(app)) {
    app.stop(number);
    leave_unmanaged(app, number, app.between(seconds(5), seconds(20)));
  }
}

// The host deletes the app only if it notices, because its call to the router fails.
void router_stops(FluxApp& app, Number number) {
  for (const Service service : kServices)
    app.sim().network().close(app.instances().at(number).host, service);
  if (app.one_of(2))
    return app.after(minutes(30), number,
                     [&app, number](const Instance&) { app.remove(number, seconds(1)); });
  if (app.one_of(3))
    return;  // nobody mends the router
  const Duration lasts = app.between(seconds(20), app.one_of(2) ? minutes(5) : minutes(360));
  app.after(lasts, number, [&app](const Instance& instance) {
    for (const Service service : kServices)
      app.sim().network().open(instance.host, service);
  });
}

void address_changes(FluxApp& app, Number number) {
  Simulation& sim = app.sim();
  Instance& instance = app.instances().at(number);
  const bool moves_again = instance.moved_at && app.now() - *instance.moved_at < hours(20);
  if (moves_again || app.kind().has_static_ip)
    return app.remove(number, seconds(1));
  instance.moved_at = app.now();
  const Duration old_row_stays =
      app.one_of(4) ? time_until_row_expires(app) : app.between(seconds(1), minutes(1));
  app.after(old_row_stays, [&app, old = sim.host(instance.host).address] { app.unlist(old); });
  sim.vanish(instance.host);
  sim.change_address(instance.host);
  leave_unmanaged(app, number, app.between(seconds(10), minutes(1)));
}

void fluxos_hangs(FluxApp& app, Number number) {
  leave_unmanaged(app, number, app.between(hours(1), hours(4)));
}

// A host renews the row only while all containers of the app run.
void application_crashes(FluxApp& app, Number) {
  const Duration lasts = app.between(hours(1), hours(4));
  for (const Number number : managed_instances(app))
    leave_unmanaged(app, number, lasts + app.between({}, minutes(5)));
}

void residential_hosts_are_emptied(FluxApp& app, Number) {
  for (const Number number : managed_instances(app)) {
    if (app.one_of(3))
      app.after(app.between({}, hours(1)), number,
                [&app, number](const Instance&) { app.remove(number, seconds(1)); });
  }
}

void instances_change(FluxApp& app, Number number) {
  app.sim().set_instances(random_instances(app.random()));
  app.sim().trace(app.sim().hosts(),
                  "FLUX wants " + std::to_string(app.sim().options().instances) + " instances");
  app_is_renewed(app, number);
}

struct LifeEvent {
  const char* name;
  std::size_t weight;  // a guess: nobody has published how often these happen
  void (*play)(FluxApp&, Number);
};

constexpr std::array<LifeEvent, 14> kLifeEvents{{
    {"a host gives the app up", 10, host_gives_up},
    {"a host crashes", 6, host_crashes},
    {"a host reboots", 10, host_reboots},
    {"a router stops forwarding", 3, router_stops},
    {"an address changes", 4, address_changes},
    {"FluxOS hangs", 2, fluxos_hangs},
    {"the application crashes", 1, application_crashes},
    {"residential hosts are emptied", 1, residential_hosts_are_emptied},
    {"a host loses the Internet", 3, host_loses_internet},
    {"the API fails for one host", 2, api_fails_for_one_host},
    {"the network splits", 2, network_splits},
    {"FluxOS starts slowly", 1, fluxos_starts_slowly},
    {"the app is renewed", 2, app_is_renewed},
    {"instances change", 5, instances_change},
}};

}  // namespace

std::uint32_t random_instances(Random& random) {
  constexpr std::array<std::uint32_t, 14> kSizes{1, 2, 3, 3, 3, 3, 4, 4, 5, 5, 5, 5, 6, 7};
  return kSizes.at(random.below(kSizes.size()));
}

void play_random_event(FluxApp& app, bool may_scale) {
  const std::vector<Number> numbers = managed_instances(app);
  if (numbers.empty())
    return;
  std::vector<const LifeEvent*> lots;
  for (const LifeEvent& event : kLifeEvents) {
    if (may_scale || event.play != instances_change)
      lots.insert(lots.end(), event.weight, &event);
  }
  const LifeEvent& event = *lots[app.random().below(lots.size())];
  const Number number = numbers[app.random().below(numbers.size())];
  app.sim().trace(app.instances().at(number).host, std::string("EVENT ") + event.name);
  app.sim().count(std::string("event: ") + event.name);
  event.play(app, number);
}

void let_backends_lie(FluxApp& app, Duration lasts) {
  Flux& api = app.sim().flux();
  const std::uint32_t instances = random_instances(app.random());
  std::vector<std::string> hidden;
  for (const auto& [number, instance] : app.instances()) {
    if (app.one_of(3))
      hidden.push_back(app.sim().host(instance.host).address);
  }
  // Both tell the same lies, so that a second backend confirms them.
  for (const std::size_t backend : {0U, 1U}) {
    api.mislead_on(backend, instances);
    for (const std::string& address : hidden)
      api.hide_on(backend, address);
    app.after(lasts, [&api, backend, hidden] {
      api.mislead_on(backend, std::nullopt);
      for (const std::string& address : hidden)
        api.unhide_on(backend, address);
    });
  }
}

}  // namespace fluxpg::simulation
