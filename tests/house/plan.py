"""The rules of the repository checks: which module may include which, which modules are pure, and limits."""

# Pure modules use no clock, no I/O, no log and only ordered containers. Of "discovery", only these files are pure.
DISCOVERY_PURE = ["discovery/types", "discovery/listing", "discovery/parse", "discovery/schedule", "discovery/source",
                  "discovery/agreement", "discovery/node_list", "discovery/node_lookup", "discovery/own_entry",
                  "discovery/specification"]
# The parts of the agent. Each may include those before it. `bootstrap` and `recovery` stand side by side.
AGENT = ["supervisor/core/" + name for name in (
    "interface", "report", "observation", "view", "etcd/ballot", "etcd/membership", "etcd/bootstrap", "etcd/recovery", "etcd/member",
    "postgres/health", "postgres/failover", "postgres/database", "postgres/repair", "postgres/maintenance", "postgres/upgrade",
    "postgres/disk", "postgres/variables", "postgres/routing", "agent")]
CORES = ["gossip/core", "gossip/verdict", *AGENT]  # may not even include a third-party header
PURE = CORES + ["database/router/core", "supervisor/core/record", "supervisor/daemon/config/render", "supervisor/daemon/output/report"] + DISCOVERY_PURE
PURE_UNITS = ["cores", "formats", "texts"]  # of base/cmake/units.cmake

# Module -> modules or headers that it may include, besides itself and base. Only tests include tests and
# simulation.
GOSSIP = ["gossip/core", "gossip/verdict"]
PURE_DISCOVERY = [name + ".hpp" for name in DISCOVERY_PURE]
ETCD_TYPES = "etcdctl-adapter/types.hpp"
FACTS = ["supervisor/core/record", *GOSSIP, *PURE_DISCOVERY, ETCD_TYPES]
OBSERVED = [*FACTS, "supervisor/core/interface", "supervisor/core/report", "supervisor/core/observation"]
VIEWED = [*OBSERVED, "supervisor/core/view"]
# The probes, the performers and the outputs stand on these, and know nothing of each other.
DAEMON_BASE = [*FACTS, "supervisor/core/interface", "base/http", "gossip/net", "gossip/wire/limits.hpp",
               *("supervisor/daemon/" + name for name in ("config/render", "config", "os"))]
CLIENTS = [*DAEMON_BASE, "supervisor/daemon/clients"]
# What a probe needs to know when to measure.
MEASURES = ["supervisor/core/view", "supervisor/core/postgres/disk/room.hpp", "supervisor/core/postgres/health/ports.hpp",
            "supervisor/core/postgres/health/traffic_meter.hpp"]
ARROWS = {
    "supervisor/daemon/os": DAEMON_BASE,
    "supervisor/daemon/clients": DAEMON_BASE,
    "supervisor/daemon/probes": [*CLIENTS, *MEASURES],
    "supervisor/daemon/performers": CLIENTS,
    "supervisor/daemon/output": [*CLIENTS, "supervisor/core/view", "supervisor/daemon/output/report"],
    "base": [],
    "base/http": [],
    "gossip/verdict": [],
    "gossip/core": ["gossip/verdict"],
    "gossip/wire": GOSSIP,
    "gossip/net": [*GOSSIP, "gossip/wire"],
    "database/router/core": ["database/messages.h"],
    "database/router": ["database/router/core"],
    "discovery": ["base/http"],
    "etcdctl-adapter": ["base/http"],
    "supervisor/core/record": ["gossip/verdict"],
    "supervisor/core/interface": FACTS,
    "supervisor/core/report": [*FACTS, "supervisor/core/interface"],
    "supervisor/core/observation": OBSERVED,
    "supervisor/core/view": OBSERVED,
    "supervisor/core/etcd/ballot": OBSERVED,
    "supervisor/core/etcd/membership": [*OBSERVED, "supervisor/core/etcd/ballot"],
    "supervisor/core/etcd/bootstrap": OBSERVED,
    "supervisor/core/etcd/recovery": OBSERVED,
    "supervisor/core/etcd/member": [*OBSERVED, "supervisor/core/etcd/bootstrap", "supervisor/core/etcd/recovery"],
    "supervisor/core/postgres/database": [*OBSERVED, "supervisor/core/postgres/failover"],
    "supervisor/core/postgres/failover": OBSERVED,
    "supervisor/core/postgres/health": VIEWED,
    "supervisor/core/postgres/repair": [*VIEWED, "supervisor/core/postgres/health"],
    "supervisor/core/postgres/maintenance": [*VIEWED, "supervisor/core/postgres/health", "supervisor/core/postgres/repair"],
    "supervisor/core/postgres/upgrade": [*VIEWED, "supervisor/core/postgres/maintenance"],
    "supervisor/core/postgres/disk": [*VIEWED, "supervisor/core/postgres/repair"],
    "supervisor/core/postgres/variables": [*VIEWED, "supervisor/core/postgres/maintenance"],
    "supervisor/core/postgres/routing": VIEWED,
    "supervisor/core/agent": [*FACTS, *AGENT],
    "supervisor/daemon/config/render": ["supervisor/core/record", "supervisor/core/interface", "supervisor/daemon/config/own_node.hpp"],
    "supervisor/daemon/output/report": [*FACTS, "supervisor/core/interface"],
    "supervisor/daemon/config": [*FACTS, "supervisor/core/interface", "supervisor/daemon/os/files.hpp", "base/http/url.hpp"],
    "supervisor/daemon/runtime": [*CLIENTS, *AGENT, "gossip/wire", "discovery", "etcdctl-adapter",
                                  *("supervisor/daemon/" + name for name in ("probes", "performers", "output", "output/report"))],
    "supervisor/cli": [*(f"supervisor/daemon/output/status/{name}.hpp"
                         for name in ("status_protocol", "status_messages", "event", "timeline")),
                       *GOSSIP, "gossip/net", "gossip/wire", "discovery", "base/http", "supervisor/daemon/config",
                       "supervisor/daemon/output/report/text.hpp",
                       *(f"supervisor/daemon/os/{name}.hpp" for name in ("files", "json", "log_tail", "plain_text"))],
    "simulation": [*FACTS, *AGENT, "supervisor/daemon/output/report"],
    "simulation/flux-api": ["base/http"],
    "simulation/harness/containers": ["simulation", "base/http"],
    "simulation/harness": ["simulation", "simulation/harness/containers"],
}

NAMESPACES = {"etcdctl-adapter": "etcd"}  # of the folders whose name would make a poor one
# nlohmann/json looks for the conversion of a type in the namespace of that type.
FOREIGN_NAMESPACES = {"supervisor/daemon/os/volume/upgrade_files.cpp": {"gossip"}}

PRODUCT = ["base", "gossip", "discovery", "etcdctl-adapter", "supervisor", "database", "docker"]

# The files that search the sentences of other programs, and whose these are.
TOOLS = "database/tools/fluxpg/"
READERS = {
    **dict.fromkeys(["supervisor/daemon/probes/diagnosis/symptom.cpp", "supervisor/daemon/probes/diagnosis/data_directory.cpp",
                     "supervisor/daemon/clients/log_formats.cpp", "supervisor/daemon/output/logs/wording.cpp",
                     "database/extension/pool/statements.c", "database/extension/process_log.c", TOOLS + "common/private_server.py",
                     *(f"database/patroni/fluxpg_patroni/{name}.py" for name in ("last_settings", "planned_stop", "scratch_server")),
                     *(TOOLS + name + ".py" for name in ("backup/restore_test", "backup/records", "backup/recovery", "importing/errors",
                                                         "importing/following", "importing/node", "importing/schema", "upgrade/programs",
                                                         "upgrade/rehearsal", "common/refusals", "common/wal_files", "copy_end"))], "PostgreSQL and its programs"),
    **dict.fromkeys([TOOLS + "backup/pgbackrest.py", TOOLS + "backup/upkeep.py"], "pgBackRest"),
    **dict.fromkeys(["supervisor/daemon/probes/diagnosis/diagnosis.cpp", TOOLS + "backup/scratch.py"], "the C library"),
    "supervisor/daemon/output/logs/log_relay.cpp": "Python",
    "supervisor/daemon/output/alerts/webhook.cpp": "curl",
    "supervisor/daemon/clients/patroni_client.cpp": "Patroni",
    "database/patroni/fluxpg_patroni/clone.py": "Patroni",
}

MAX_FILE_LINES = 400
MAX_FUNCTION_LINES = 70
# The product's C++ has short lines, with one statement on each. So the same code takes more of them.
MAX_CPP_FILE_LINES = 500
MAX_CPP_FUNCTION_LINES = 90
MAX_FILES = 40  # in one folder
MAX_PAGE_COLUMNS = 100  # of a Markdown file, outside of tables and code blocks

# What a pure module must not contain, outside of comments and strings.
PURE_BANS = [
    r"\b(steady|system|high_resolution)_clock\s*::\s*now",
    r"\brandom_device\b",
    r"\bs?rand\s*\(",
    r"(?<![\w.>:])(std::|::)?time\s*\(\s*(0|NULL|nullptr|&)",
    r"\bclock_gettime\b",
    r"\bgettimeofday\b",
    r"\b(sleep|usleep|nanosleep|sleep_for|sleep_until)\s*\(",
    r"\bunordered_(map|set|multimap|multiset)\b",
    r"#\s*include\s*<(iostream|fstream|thread|filesystem|mutex|future|unordered_map|unordered_set)>",
    r"\bspdlog\b",
    r"\bstd::(cout|cerr|clog)\b",
]
# Heavy libraries. Headers must not include them.
HEAVY = r"#\s*include\s*[<\"](nlohmann/|yaml-cpp/|zmq|curl/|sodium|msgpack|spdlog/|CLI/|prometheus/|openssl/)"
# Symbols that a pure library must not use.
SYMBOL_BANS = (
    r"^(clock_gettime|gettimeofday|time|rand|random|getrandom|socket|connect|sendto|recvfrom|nanosleep|sleep|usleep)(@|$)"
    r"|chrono::.*::now\(|random_device|^curl_|^zmq_"
)
