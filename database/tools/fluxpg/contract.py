"""The facts that parts in different languages share.

The build reads this file, too. C and C++ get FLUXPG_NAME from <fluxpg/contract.h>, and in the image's other files it replaces @NAME@.
So each line is a comment, a whole number, or a text in which earlier names may stand in braces.
"""
# PostgreSQL sees only from which address HAProxy connects, so these decide who may log in.
FROM_NODES = "127.0.0.2"  # other nodes, and their trusted clients
FROM_UNTRUSTED = "127.0.0.3"
FROM_UNTRUSTED_OF_NODES = "127.0.0.4"
FROM_POOLS = "127.0.0.5"
PATRONI_ADDRESS = "127.0.0.2"  # HAProxy has the same port on the other addresses
# What one node's HAProxy tells another about its client, as protocol names in the TLS handshake.
AS_NODE = "fluxpg"
AS_UNTRUSTED = "fluxpg-stranger"
AS_POOL = "fluxpg-pooled"
AS_POOL_LOGIN = "fluxpg-pool"
# A client that asks for this server name gets the cluster's certificate, and not the user's own: see database/extension/own_certificate.c.
ANY_NODE = "any-node.fluxpg.invalid"

# HAProxy tells the module whose client a connection carries, by a number in the upper six bits of its TOS byte. This node's own clients
# have 0, and the numbers below ORIGIN_UNKNOWN stand for the addresses of other nodes.
ORIGIN_UNKNOWN = 62
ORIGIN_NOT_COUNTED = 63
DAEMON_SESSION = "fluxpgd"  # the application_name of the daemon's sessions, which are not counted either
COMMAND_SESSION = "fluxpgctl"  # that of the commands, for which some sessions remain: see database/extension/reserve.c
# So many. superuser_reserved_connections is 10, so an application's superuser still gets three more sessions than its other roles.
KEPT_SESSIONS = 7

# The modes of a route, and the longest wait for running transactions before a planned stop.
ROUTE_USE = "use"
ROUTE_CHECK = "check"
ROUTE_WAIT = "wait"
ROUTE_HOLD = "hold"
DRAIN_SECONDS = 5

# Of the primary, and for local reads: see docs/internals/protocols/local-reads.md.
LEASE_MS = 900
# No role can have this name. It is as long as the longest one, because the module writes the ticket's role over it.
TICKET_ROLE = "pg_fluxpg_local_read_with_a_ticket_____________________________"

# Clients stay out while a superuser of this name exists: see database/extension/creation.c.
SETTING_UP_ROLE = "fluxpg_setting_up"

# The value of `nice` for all that works for clients: see database/extension/precedence.c.
PRIORITY_OF_CLIENTS = 19

# A disk counts as full with less than a twentieth of it free, within these limits, and never with more than a sixth.
FULL_AT_SHARE = 20
FULL_AT_MOST_SHARE = 6
FULL_AT_LEAST_MB = 96
FULL_AT_MOST_MB = 1024

POSTGRES_HOME = "/var/lib/postgresql"
DATA_VOLUME = f"{POSTGRES_HOME}/data"
NOTED_DROPS = f"{POSTGRES_HOME}/backup-drops/noted"  # the module notes drops if this file's folder exists
ETCD_VOLUME = "/var/lib/etcd"
DAEMON_DATA = f"{ETCD_VOLUME}/fluxpg"

# In PostgreSQL's data directory.
SET_ASIDE = "pgsql_tmp.set-aside"  # clones and backups leave out what begins with pgsql_tmp
UNFINISHED = ".new"  # a folder in which a database is made. Patroni deletes the data if it finds it
REWIND_MARK = ".DS_Store"  # empty while pg_rewind works. That deletes each other file that the primary lacks. That of macOS is never empty
RESERVE = "pg_stat_tmp/fluxpg-reserve"
IMPORTED = "imported"
IMPORT_RECORD = "imported.json"
RESTORED = "restored"
RESTORED_SETTINGS = "restored-settings.json"
PRIMARY_MOVES = "primary-moves"  # made with the database. Without PRIMARY_ON, the primary moves only if this file exists

# A major upgrade, also in the data directory: see docs/internals/protocols/upgrade.md.
# pg_rewind does not copy what begins with pgsql_tmp, but only below a folder, so both names repeat that. On its own node it deletes it.
UPGRADE = f"{SET_ASIDE}/pgsql_tmp.upgrade"
UPGRADE_ATTEMPTS = f"{UPGRADE}/attempts.json"
UPGRADE_WORK = f"{UPGRADE}/work"  # Patroni is not started while this folder exists
UPGRADE_READY = f"{UPGRADE_WORK}/ready"  # has the system identifier of the new database, once all of that is on disk
UPGRADE_SWITCHING = f"{UPGRADE_WORK}/switching"  # exists while the old files and the new ones change places
BEFORE_UPGRADE = f"{SET_ASIDE}/pgsql_tmp.before-upgrade"
UPGRADED = "upgraded.json"  # `system_id`, `timeline` and `major` of the database from which this one was made, and `at` of its stop

# Nightly dumps, also in the data directory: see docs/reference/dumps.md.
DUMPS = f"{SET_ASIDE}/pgsql_tmp.dumps"  # each is a file UNIX_TIME.zip
UNFINISHED_DUMP = "unfinished"
DUMP_NOTE = ".json"  # follows the name of its dump: see backup/dumps/verifying.py
DUMP_AHEAD_SECONDS = 3600  # the clocks of the nodes may differ by so much. A dump that is dated further ahead is not the newest

DAEMON_CONFIG = "/etc/fluxpg/fluxpg.yml"
DATA_DIRECTORY_IN_USE = "/etc/fluxpg/pgdata"  # has its path, for programs that do not get the environment
ETCD_CONFIG = "/etc/etcd/etcd.yml"
PATRONI_FOLDER = "/etc/patroni"
PATRONI_CONFIG = f"{PATRONI_FOLDER}/patroni.yml"
HAPROXY_FOLDER = "/etc/haproxy"
HAPROXY_SERVERS = f"{HAPROXY_FOLDER}/servers.cfg"
SUPERVISOR_CONFIG = "/etc/supervisor/supervisord.conf"
LOGS = "/var/log/supervisor"
MISSING_FIXES = "/usr/local/share/fluxpg/missing-fixes"  # a sentence on each line

SUPERVISOR_SOCKET = "/run/supervisor.sock"
DAEMON_RUN = "/run/fluxpg"
STATUS_SOCKET = f"{DAEMON_RUN}/status.sock"
HAPROXY_SOCKET = f"{DAEMON_RUN}/haproxy.sock"
POOL_RUN = "/run/fluxpg-pool"
POOL_CONSOLE = f"{POOL_RUN}/console"
POOL_CONTROL = f"{POOL_RUN}/control"  # where HAProxy tells the pool the way to the primary
HOLD_SOCKET = f"{POOL_RUN}/hold"
ROUTER_RUN = f"{POOL_RUN}/router"
ROUTER_CONSOLE = f"{ROUTER_RUN}/console"
LOCAL_READS_MARK = f"{POOL_RUN}/local-reads"  # tells the module that LOCAL_READS is on
OWN_CERTIFICATE = f"{POOL_RUN}/own-certificate.pem"
CORES = "/run/fluxpg-cores"  # the numbers of the clients' cores: see cores.py
POSTGRES_RUN = "/var/run/postgresql"
POSTGRES_LOG_PIPE = f"{POSTGRES_RUN}/log-pipe"  # leads to postgres.out.log: see database/extension/postgres-with-module
LEADER_KEY_SOCKET = f"{POSTGRES_RUN}/leader-key"  # where the module asks Patroni: see database/extension/leases/leader_key.c
SERVER_MESSAGES = f"{POSTGRES_RUN}/testimony.jsonl"
UPGRADE_STOP = f"{POSTGRES_RUN}/upgrade-stop"  # while this file is locked, a Patroni that stops keeps the leader key

# The reports of the tools: see common/report.py. Patroni's lies beside PostgreSQL's socket.
REPORTS = f"{POSTGRES_RUN}/reports"
BACKUP_SETTINGS = "/etc/pgbackrest/fluxpg.json"  # only exists if backups or a restore are asked for
BACKUP_REPORT = f"{REPORTS}/backups.json"
BACKUP_KEY_REPORT = f"{REPORTS}/backup-key.json"
CREATION_REPORT = f"{REPORTS}/creation.json"
UPGRADE_REPORT = f"{REPORTS}/upgrade.json"
DATA_DIRECTORY_REPORT = f"{REPORTS}/data-directory.json"
DUMPS_PERMIT = f"{REPORTS}/dumps-permit.json"  # from fluxpgd: see backup/dumps/on_disk.py
REFUSED_SETTINGS = "refused-settings"

# A key of Patroni's dynamic configuration: see database/patroni/fluxpg_patroni/auto_conf.py.
MOVED_SETTINGS = "moved_from_auto_conf"

OWNERS_LIBRARY = "$libdir/fluxpg_owners"  # database/extension/owners_rights.c
IMPORT_SUBSCRIPTION = "fluxpg_import"
