// fluxpgctl: sends a request to fluxpgd and prints the answer. The daemon formats the text.
#include <fluxpg/contract.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "base/version.hpp"
#include "supervisor/cli/all_nodes.hpp"
#include "supervisor/cli/connection.hpp"
#include "supervisor/cli/doctor/doctor.hpp"
#include "supervisor/cli/events.hpp"
#include "supervisor/cli/exporter.hpp"
#include "supervisor/cli/global_options.hpp"
#include "supervisor/cli/init/init.hpp"
#include "supervisor/cli/logs.hpp"
#include "supervisor/cli/proxy/proxy.hpp"
#include "supervisor/cli/reader_key.hpp"
#include "supervisor/cli/round_trips.hpp"
#include "supervisor/cli/terminal.hpp"
#include "supervisor/cli/ui/ui.hpp"
#include "supervisor/cli/verbs.hpp"
#include "supervisor/daemon/config/variables.hpp"

namespace fluxpg::cli {
namespace {

using daemon::StatusRequest;

constexpr const char* kFooter =
    R"(Exit codes of status and members: 0 healthy, 1 degraded, 2 majority lost. Of leave: 0 left, 1 refused.
Of switchover, restart and alert test: 0 done, 1 not done. Of doctor and top: 1 if a check or a node has failed.
Of every verb: 3 fluxpgd cannot be reached, 4 unknown member, 64 usage.

Examples:
  fluxpgctl status                      is the cluster healthy, and how many more failures does it survive?
  fluxpgctl doctor                      why does this node not start? With --report: a text for a bug report
  fluxpgctl psql -d appdb               psql at the primary, from any node
  fluxpgctl logs postgres --since 10m   one program's log; without its name, those of all
  fluxpgctl top                         what runs, who blocks whom, and who holds the sessions
  fluxpgctl members                     every node: gossip, etcd vote, PostgreSQL, listing
  fluxpgctl explain 8e9e05c52164694d    why that member was (or was not) removed, and by whose votes;
                                        MEMBER is a node name, a node id, or a member id as etcdctl prints it
  fluxpgctl matrix                      which nodes hear each other
  fluxpgctl round-trips                 why a page is slow: the statements that this node sent to the primary most often
  fluxpgctl evictions pause             remove nobody, and stop the fast failover, until `evictions resume`
  fluxpgctl switchover [NODE]           make a standby the primary; clients of the pool only see a pause
  fluxpgctl restart                     restart PostgreSQL on one node after the other
  fluxpgctl leave                       retire this node for good: hands over, and is removed by the others; exit 0 when it has left
  fluxpgctl found --without 198.18.0.13 found the cluster although that listed address is silent
  fluxpgctl recover                     the majority is lost: every copy that is left, what would bring it back, what would be done
  fluxpgctl recover --app orders-db     do it: the cluster is made anew from this node's copy
  fluxpgctl backup now                  make a backup; also: backup list, backup check --restore
  fluxpgctl backup extract --at '10m ago' --table orders > orders.sql
  fluxpgctl upgrade check               rehearse the upgrade to the next major version of PostgreSQL
  fluxpgctl ca > ca.crt                 then: psql "... sslmode=verify-ca sslrootcert=ca.crt"
  fluxpgctl --json status | jq .health

From any machine, with CLUSTER_SECRET in the environment or typed when it is asked for:
  fluxpgctl --app orders-db status                  the nodes are those that the Flux API lists for the app
  fluxpgctl --connect 203.0.113.7:37946 status      this node; the port is its gossip port, 7946 if it is left out
  fluxpgctl --app orders-db status --all            what each node sees, and which of them have the majority
  fluxpgctl --app orders-db watch                   every change as it happens
  fluxpgctl --app orders-db ui                      the cluster in a browser, on http://127.0.0.1:8432

From any machine, without a secret:
  fluxpgctl --app orders-db proxy --ca ca.crt       127.0.0.1:15432 leads to the primary, also after a failover
)";

struct Options {
  std::string socket = FLUXPG_STATUS_SOCKET;
  std::string connect;
  std::string app;
  std::uint16_t gossip_port = 0;  // on the app's hosts; 0: take it from the app's specification
  bool yes = false;
  bool all = false;
  bool cancel = false;
  bool rejoin = false;
  bool pending = false;
  std::optional<std::string> metrics_at;
  std::string argument;
  std::string ui_listen = ui::kDefaultListen;
  std::string recover_app;
  std::string recover_without;
  std::vector<std::string> recover_although;
  StatusRequest request;
  init::Request new_cluster;
  bool reports = false;
  LogsRequest logs;
  proxy::Request local_port;

  bool is_remote() const { return !connect.empty() || !app.empty(); }
  std::string app_name() const {
    if (!app.empty())
      return app;
    return recover_app.empty() ? app_from_environment() : recover_app;
  }
  Target target() const { return {is_remote() ? "" : socket, connect, app_name(), gossip_port}; }
};

void define_verbs(CLI::App& app, Options& o) {
  app.add_subcommand("status", "health, live voters, what is happening now and what it waits for")
      ->add_flag("--all", o.all, "ask every node, and show where their views differ");
  app.add_subcommand("members", "one line per node");
  app.add_subcommand("matrix", "which nodes hear each other, with round-trip times");
  app.add_subcommand(
         "round-trips",
         "with LOCAL_READS: what this node sent to the primary in the last five minutes, and why")
      ->add_option("--from-now", o.argument,
                   "count from now on instead: until Ctrl-C, or for a time such as 30s")
      ->expected(0, 1);
  app.add_subcommand("decisions", "changes of membership, the newest first");
  app.add_subcommand("metrics", "counters in Prometheus' text format")
      ->add_option("--listen", o.metrics_at,
                   "[ADDRESS:]PORT: serve those of all nodes there, until Ctrl-C; default address: "
                   "127.0.0.1");
  app.add_subcommand("ca",
                     "the certificate with which clients verify PostgreSQL (sslmode=verify-ca)");
  app.add_subcommand("reader-key",
                     "a key for monitoring, which can only read: set it as CLUSTER_READER_KEY "
                     "instead of the secret");
  app.add_subcommand("watch", "one line for each change in the cluster, until Ctrl-C");
  app.add_subcommand("ui", "serve a page that shows the cluster live, until Ctrl-C")
      ->add_option("--listen", o.ui_listen,
                   "PORT, or ADDRESS:PORT in a container; default: " + o.ui_listen);
  app.add_subcommand("leave",
                     "retire this node for good; shows what it waits for until it has left, Ctrl-C "
                     "leaves it going")
      ->add_flag("--cancel", o.cancel, "take the leave back; on a node that has left: join again");
  app.add_subcommand("switchover",
                     "make a standby the primary, while the pools hold new transactions")
      ->add_option("NODE", o.argument,
                   "its name or address; default: the standby with the least lag");
  app.add_subcommand("restart",
                     "restart PostgreSQL on one node after the other; Ctrl-C leaves it going")
      ->add_flag("--pending", o.pending, "only where a changed setting needs it");
  CLI::App* recover = app.add_subcommand(
      "recover",
      "the majority is lost for good: show what is left, or rebuild the cluster from this node");
  recover->add_option("--app", o.recover_app,
                      "do it; the name of the app, typed as `status` shows it");
  recover->add_option("--although-they-may-live", o.recover_although,
                      "the address, or else the name, of a lost voter that is not known to be "
                      "dead: you answer for it");
  recover->add_option(
      "--without", o.recover_without,
      "the address of a silent node that is gone for good, so that this node stops waiting for it");
  recover->add_flag(
      "--rejoin", o.rejoin,
      "give up this node's data of a cluster that was recovered elsewhere, and join that one");
  app.add_subcommand("explain", "why a member was or was not removed, or replaced as the primary")
      ->add_option("MEMBER", o.argument)
      ->required();
  app.add_subcommand("evictions", "hold all evictions and the fast failover, or go on")
      ->add_option("WHAT", o.argument, "pause or resume")
      ->required()
      ->check(CLI::IsMember({"pause", "resume"}));
  CLI::App* found = app.add_subcommand("found", "let nodes that wait found the cluster");
  found->require_option(1);
  found->add_option("--without", o.argument,
                    "a listed address that is silent; it must not hold the only copy of the data");
  found->add_flag_callback(
      "--new-database", [&o] { o.argument = "--new-database"; },
      "give up the app's earlier database, and start with a new one");
  app.add_subcommand("backup",
                     "now, list [--drops], extract, copy-back, check [--restore], activate or "
                     "take-over: docs/reference/backups.md")
      ->fallthrough(false)
      ->prefix_command();
  app.add_subcommand(
         "import",
         "check URL, report, acknowledge, finish, retry, open or cancel: docs/tasks/move-in.md")
      ->fallthrough(false)
      ->prefix_command();
}

void define_daily_work(CLI::App& app, Options& o) {
  app.add_subcommand(
         "doctor", "try all that this node needs, and name the cause and the cure of each failure")
      ->add_flag("--report", o.reports,
                 "add versions, status, events and logs, without secrets, statements or rows");
  app.add_subcommand("psql",
                     "run psql as postgres at the primary; all further arguments are psql's")
      ->fallthrough(false)
      ->prefix_command();
  app.add_subcommand("top",
                     "what runs on all nodes, who blocks whom, who holds the sessions, and the "
                     "costliest statements");
  CLI::App* logs =
      app.add_subcommand("logs", "the last 200 lines in the logs of this node's programs");
  logs->add_option(
      "PROGRAM", o.logs.program,
      "postgres, patroni, fluxpgd, etcd, pgbouncer, haproxy, router, backup or supervisord");
  logs->add_option("--since", o.logs.since,
                   "all lines of that time instead, such as 30m, 12h or 7d");
  logs->add_flag("-f,--follow", o.logs.follows, "go on with new lines, until Ctrl-C");
  proxy::Request& port = o.local_port;
  CLI::App* proxy = app.add_subcommand(
      "proxy", "with --app, from any machine: a local port that follows the primary, until Ctrl-C");
  proxy->add_option("--ca", port.authority, "the file with what `fluxpgctl ca` prints")
      ->type_name("FILE")
      ->required();
  proxy->add_option("--listen", port.listen, "[ADDRESS:]PORT; default: " + port.listen);
  proxy
      ->add_option("--postgres-port", port.postgres_port,
                   "on the hosts, if the specification is encrypted")
      ->check(CLI::Range(1, 65535));
  proxy->add_option("--patroni-port", port.patroni_port, "the same for Patroni's port")
      ->check(CLI::Range(1, 65535));
}

void define_upgrade(CLI::App& app, Options& o) {
  CLI::App* verb =
      app.add_subcommand("upgrade", "check, retry, cancel or extract: docs/tasks/major-upgrade.md")
          ->require_subcommand(1);
  verb->add_subcommand("check",
                       "rehearse it while the application runs; takes --to MAJOR and --json")
      ->fallthrough(false)
      ->prefix_command();
  verb->add_subcommand("extract", "print a dump of the data from before it; takes --database NAME")
      ->fallthrough(false)
      ->prefix_command();
  verb->add_subcommand("retry", "allow another attempt after a failed one")->callback([&o] {
    o.argument = "retry";
  });
  verb->add_subcommand("cancel", "stay on the old version, unless the upgrade is decided")
      ->callback([&o] { o.argument = "cancel"; });
}

void define_init(CLI::App& app, Options& o) {
  init::Request& r = o.new_cluster;
  CLI::App* verb =
      app.add_subcommand("init",
                         "the files of a new cluster, with new secrets; never overwrites a file")
          ->fallthrough(false);
  CLI::Option* flux = verb->add_flag("--flux", r.flux, "print the component for a Flux app");
  verb->add_option("--nodes", r.nodes,
                   "write docker-compose.yml and .env for these hosts: names or addresses")
      ->excludes(flux);
  verb->add_option("--dir", r.folder, "where to write them; default: this folder")->excludes(flux);
  verb->add_option("--app", o.app, "the name of the cluster");
  verb->add_option("--image", r.image, "the image of the nodes");
  verb->add_option("--set", r.assignments, "one more variable; an empty value removes one")
      ->type_name("NAME=VALUE");
  verb->add_option("--cpu", r.cpu, "cores")->needs(flux);
  verb->add_option("--ram", r.ram, "memory in MB")->needs(flux);
  verb->add_option("--hdd", r.hdd, "disk in GB")->needs(flux);
  CLI::Option* from =
      verb->add_option("--from", r.old_specification,
                       "import from an app with flux-pg-cluster: its specification, or -");
  from->type_name("FILE")->needs(flux);
  verb->add_option("--old-hosts", r.old_hosts, "the addresses of that app's hosts")->needs(from);
  verb->add_option("--database", r.old_database,
                   "the database to import; default: the one that the application uses")
      ->needs(from);
  verb->callback([&o] { o.new_cluster.app = o.app; });
}

void define_news(CLI::App& app, Options& o) {
  app.add_subcommand(
         "events",
         "what has happened: failovers, joins, removals, repairs, backups, changes of health")
      ->add_option("--since", o.argument, "only that long ago, such as 30m, 12h or 7d");
  app.add_subcommand("alert", "`alert test` lets a node send one message to ALERT_WEBHOOK")
      ->add_option("WHAT", o.argument, "test")
      ->required()
      ->check(CLI::IsMember({"test"}));
}

void define_options(CLI::App& app, Options& o) {
  app.footer(kFooter);
  app.require_subcommand(1);
  app.fallthrough();  // each verb inherits this, so these options may also follow it
  app.set_version_flag("--version", std::string("fluxpgctl ") + version());
  if (const char* socket = std::getenv("STATUS_SOCKET"); socket != nullptr && *socket != '\0')
    o.socket = socket;
  app.add_option("--socket", o.socket,
                 "the daemon's status socket; default: $STATUS_SOCKET, else " FLUXPG_STATUS_SOCKET);
  app.add_option("--connect", o.connect, "HOST or HOST:GOSSIP_PORT of a node, from any machine");
  app.add_option(
      "--app", o.app,
      "the Flux app whose nodes are asked, from any machine; with --connect: the app of that node");
  app.add_option(
         "--gossip-port", o.gossip_port,
         "the hosts' gossip port, for --connect, or if the app's specification is encrypted")
      ->check(CLI::Range(1, 65535));
  app.add_flag("--yes", o.yes, "from another machine: change things without asking first");
  app.add_flag("--json", o.request.json, "machine-readable output");
}

Invocation invocation_of(const CLI::App& app) {
  const CLI::App* verb = app.get_subcommands().front();
  Invocation found{verb->get_name(), {}};
  while (!verb->get_subcommands().empty()) {
    verb = verb->get_subcommands().front();
    found.verb += " " + verb->get_name();
  }
  found.passed_on = verb->remaining();
  for (const CLI::Option* option : app.get_options()) {
    if (option->count() != 0)
      found.options[option->get_name()] = option->results().front();
  }
  return found;
}

void complete(StatusRequest& request, const std::string& verb, const Options& o) {
  request.verb = verb;
  if (!o.argument.empty())
    request.args = {o.argument};
  if (o.pending)
    request.args = {"--pending"};
  if (o.cancel)
    request.args = {"cancel"};
  if (!o.recover_app.empty())
    request.args = {"--app", o.recover_app};
  for (const std::string& address : o.recover_although)
    request.args.insert(request.args.end(), {"--although-they-may-live", address});
  if (!o.recover_without.empty())
    request.args.insert(request.args.end(), {"--without", o.recover_without});
  if (o.rejoin)
    request.args.emplace_back("--rejoin");
}

// Replaces this process by a program of the image. These work without fluxpgd.
int run_in_image(std::string program, std::vector<std::string> arguments) {
  std::vector<char*> words{program.data()};
  for (std::string& argument : arguments)
    words.push_back(argument.data());
  words.push_back(nullptr);
  ::execv(program.c_str(), words.data());
  return fail({kExitUsage, program + " cannot be run: " + std::strerror(errno) +
                               ". Run this command in a container of the cluster."});
}

int run_psql(const std::vector<std::string>& words) {
  if (const std::string refusal = refusal_of({"psql", {}, words}); !refusal.empty())
    return fail({kExitUsage, refusal});
  return run_in_image("/usr/local/bin/psql-at-primary", words);
}

int run_upgrade_tool(const CLI::App& verb, const Options& o) {
  std::vector<std::string> arguments = verb.remaining();
  arguments.insert(arguments.begin(), verb.get_name());
  if (o.request.json)
    arguments.emplace_back("--json");
  return run_in_image("/usr/local/bin/upgrade-database", std::move(arguments));
}

// These need the files or the passwords of a node.
int run_on_node(const CLI::App& verb, Options& o) {
  const std::string& name = verb.get_name();
  if (name == "psql")
    return fail({kExitUsage, "`psql` must be the first word, because all others are psql's own."});
  if (name == "top")
    return run_in_image("/usr/local/bin/show-sessions", {o.request.json ? "--json" : ""});
  if (name == "doctor") {
    look_at_terminal(o.request);
    fluxpg::doctor::run(
        {o.socket, o.reports, o.request.json, std::max<std::size_t>(o.request.width, 60)});
  }
  o.logs.json = o.request.json;
  return show_logs(o.logs);
}

bool is_planned_change(const StatusRequest& request) {
  return request.verb == "switchover" || request.verb == "restart";
}

int show_round_trips(const Ask& ask, const StatusRequest& request) {
  const auto text = list_round_trips(ask, request);
  if (!text)
    return fail(text.error());
  print(stdout, *text);
  return 0;
}

int run(const Ask& ask, StatusRequest request) {
  // As late as possible, because Docker sets the size of a new terminal only after the start.
  look_at_terminal(request);
  if (request.verb == "round-trips")
    return show_round_trips(ask, request);
  if (request.verb == "watch")
    return watch(ask, request.json);
  if ((request.verb == "leave" && request.args.empty()) || request.verb == "alert" ||
      is_planned_change(request))
    return follow(ask, request);
  return once(ask, request);
}

int run_remote(const Options& o) {
  const StatusRequest& request = o.request;
  const bool changes = !only_reads(request);
  const bool is_for_cluster =
      request.verb == "evictions" || request.verb == "alert" || request.verb == "upgrade";
  Target target = o.target();
  target.is_one_node = changes && !is_for_cluster && !is_planned_change(request);
  if (target.is_one_node && target.hosts().size() != 1) {
    return fail({kExitUsage,
                 "`" + request.verb + "` acts on one node: name it with --connect HOST[:PORT]."});
  }
  if (o.all)
    return compare_all(target, request.json);
  auto nodes = AllNodes::open(target);
  if (!nodes)
    return fail(nodes.error());
  if (changes) {
    if (const auto exit = confirm(*nodes, request, o.yes || request.verb == "alert"))
      return *exit;
  }
  return run([&](const StatusRequest& asked) { return nodes->ask_one(asked).reply; }, request);
}

// Only the daemon on this machine has the addresses of the others.
int compare_all_from_here(const Ask& ask, const Options& o) {
  const Reply reply = ask(status_as_json());
  if (!reply)
    return fail({kExitUnreachable, reply.error()});
  return view_in(reply) ? compare_all(o.target(), o.request.json) : once(ask, o.request);
}

}  // namespace
}  // namespace fluxpg::cli

int main(int argc, char** argv) {
  using namespace fluxpg::cli;
  fluxpg::daemon::clean_own_environment();  // before anything reads a variable
  // The parser would take psql's -h for its own.
  if (argc > 1 && std::string_view(argv[1]) == "psql")
    return run_psql({argv + 2, argv + argc});
  CLI::App app{
      "fluxpgctl asks fluxpgd about the PostgreSQL cluster: the one of this container, or any "
      "other with --app or --connect."};
  Options options;
  define_options(app, options);
  define_verbs(app, options);
  define_daily_work(app, options);
  define_news(app, options);
  define_upgrade(app, options);
  define_init(app, options);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? 0 : kExitUsage;
  }
  if (const std::string refusal = refusal_of(invocation_of(app)); !refusal.empty())
    return fail({kExitUsage, refusal});
  if (app.got_subcommand("backup"))
    return run_in_image("/usr/local/bin/backup", app.get_subcommands().front()->remaining());
  if (app.got_subcommand("import"))
    return run_in_image("/usr/local/bin/database-import",
                        app.get_subcommands().front()->remaining());
  if (app.got_subcommand("upgrade") && options.argument.empty())
    return run_upgrade_tool(*app.get_subcommand("upgrade")->get_subcommands().front(), options);
  for (const char* name : {"doctor", "logs", "psql", "top"}) {
    if (app.got_subcommand(name))
      return run_on_node(*app.get_subcommand(name), options);
  }
  if (app.got_subcommand("proxy"))
    return fail(fluxpg::proxy::serve(options.target(), options.local_port));
  if (app.got_subcommand("init"))
    return fluxpg::init::run(options.new_cluster);
  if (app.got_subcommand("reader-key"))
    return print_reader_key(options.app_name());
  if (const auto failure = options.app.empty() ? std::nullopt : other_app_of_key(options.target()))
    return fail(*failure);
  if (app.got_subcommand("ui"))
    return fail(ui::serve_page(options.target(), options.ui_listen));
  complete(options.request, app.get_subcommands().front()->get_name(), options);
  if (app.get_subcommand("round-trips")->count("--from-now") != 0)
    options.request.args = {options.argument};
  if (options.metrics_at)
    return fail(export_metrics(options.target(), *options.metrics_at));
  if (options.request.verb == "events")
    return show_events(options.target(), options.argument, options.request.json);
  if (options.is_remote())
    return run_remote(options);
  const Ask ask = std::bind_front(fluxpg::cli::ask, options.socket);
  return options.all ? compare_all_from_here(ask, options) : run(ask, options.request);
}
