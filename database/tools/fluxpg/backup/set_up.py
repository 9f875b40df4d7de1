"""The container's first step for backups, as root: writes what pgBackRest, Patroni and the program `backup` read.

Every variable BACKUP_NAME is pgBackRest's option repo1-name. Without BACKUP_... and RESTORE there is nothing to write.
The entrypoint has cleaned the variables, and read those that end in _FILE.
"""
import contextlib
import functools
import hashlib
import json
import os
import pwd
import re
import shutil
import subprocess
import time

import yaml

from .. import contract
from ..common import report
from . import drops, moments, repository, scratch, writer
from .errors import Failed
from .pgbackrest import variable
from .settings import AS_OF, CONF, HOME, KEY_FROM, OWN, SOURCE

DATA = os.environ.get("PGDATA") or contract.DATA_VOLUME
PATRONI = f"{contract.PATRONI_FOLDER}/backups.yml"  # beside patroni.yml: Patroni reads both
KEPT_KEYS = f"{contract.DAEMON_DATA}/backup-keys"  # a file for each store whose key was derived
STORE = ("type", "path", "s3-bucket", "azure-container", "gcs-bucket")  # with another value, these options mean other backups
OF_FLUX = ("enabled", "dir", "interval-seconds", "retention-count", "max-total-bytes")  # of Flux's own image; fluxpgd warns of them
CONTENTS = ("gcs-key", "sftp-private-key-file", "storage-ca-file")  # pgBackRest wants a file; the variable may hold its content
OF_AWS = ("AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE")  # for BACKUP_S3_KEY_TYPE=web-id
SEGMENT_EVERY = 30  # seconds; WAL that is not full by then is archived as it is


@functools.cache
def cipher_pass(path):
    """The store sees encrypted data alone. Slow to compute, because a password may be guessed from it."""
    secret = os.environ.get("CLUSTER_SECRET", "").split(",")[0] or os.environ.get("POSTGRES_REPLICATION_PASSWORD", "")
    if not secret:  # it is in fluxpg.yml
        raise Failed("BACKUP_CIPHER_PASS is missing. Make one: openssl rand -hex 24")
    return hashlib.scrypt(secret.encode(), salt=b"fluxpg backups " + path.encode(), n=1 << 15, r=8, p=1, maxmem=1 << 26).hex()


def lasting_key(repository, derived):
    """A node with a database stays with the key of its backups when the secret changes, and asks for BACKUP_CIPHER_PASS."""
    path = f"{KEPT_KEYS}/{hashlib.sha256(repr([repository.get(name) for name in STORE]).encode()).hexdigest()[:16]}"
    kept = ""
    with contextlib.suppress(OSError, ValueError), open(path) as file:
        kept = file.read()
    if kept == derived:
        return kept
    if re.fullmatch("[0-9a-f]{128}", kept) and os.path.exists(f"{DATA}/PG_VERSION"):
        text = ("backups: their key comes from a secret that has changed. This node keeps the key, but new nodes and RESTORE "
                f"lack it. Set BACKUP_CIPHER_PASS on all nodes to what `grep cipher-pass {CONF}` shows here")
        report.write(contract.BACKUP_KEY_REPORT, report.Report([report.Condition("backups-fail", "key", text)]))
        return kept
    with contextlib.suppress(OSError):  # a full volume must not prevent the start
        write(path, derived)
    return derived


def write(path, content):
    """For root and postgres alone: most of these files hold secrets."""
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(os.open(path, os.O_CREAT | os.O_WRONLY | os.O_TRUNC, 0o640), "w") as file:
        os.fchown(file.fileno(), 0, pwd.getpwnam("postgres").pw_gid)
        file.write(content)


def pgbackrest_conf(options, path):
    # One process restores a bundle, and needs a further request after each of its files that a differential backup has replaced.
    repository = {"path": path, "cipher-type": "aes-256-cbc", "bundle": "y", "bundle-size": "5MiB", "block": "y", **options}
    key_from = "BACKUP_CIPHER_TYPE" if repository["cipher-type"] == "none" else "BACKUP_CIPHER_PASS"
    if repository["cipher-type"] != "none" and "cipher-pass" not in repository:
        key_from = "CLUSTER_SECRET" if os.environ.get("CLUSTER_SECRET") else "POSTGRES_REPLICATION_PASSWORD"
        repository["cipher-pass"] = lasting_key(repository, cipher_pass(path)) if path == f"/{app()}" else cipher_pass(path)
    lines = [KEY_FROM + key_from, "[global]", *(f"repo1-{name}={value}" for name, value in repository.items())]
    # A file that is stored in blocks costs two requests. Smaller ones are read together, with one request for each bundle.
    if "block-size-map" not in repository:
        lines += [f"repo1-block-size-map={size}={block}" for size, block in
                  (("2MiB", "8KiB"), ("11MiB", "16KiB"), ("43MiB", "24KiB"), ("96MiB", "32KiB"), ("228MiB", "48KiB"), ("448MiB", "64KiB"),
                   ("740MiB", "80KiB"))]
    lines += ["compress-type=zst", "start-fast=y", "log-level-console=warn", "log-timestamp=n",
              "io-timeout=10",  # it is tried three times
              # PostgreSQL's end, and a former primary that returns, wait so long for each segment while the store is away.
              "[global:archive-push]", "archive-async=y", "archive-timeout=10", "process-max=2",
              "[global:backup]", "expire-auto=n",  # see expiry.py
              f"exclude={contract.UNFINISHED}",
              "[global:restore]", f"process-max={max(os.cpu_count() or 1, 8)}",  # they mostly wait for the network and the disk
              "[main]", f"pg1-path={DATA}", f"pg1-port={settings()['ports']['postgres']}"]
    return "\n".join(lines) + "\n"


def restore_from():
    """The name of an app, or a path. People write a path with its slashes."""
    given = os.environ.get("RESTORE_FROM", "")
    return "/".join(filter(None, given.split("/"))) or given[:1]


def retention(options, full_every):
    """Takes the options that pgBackRest would expire by. With a time, a number of backups stays, too: the clock may jump."""
    counts = {name: options.pop(f"retention-{name}", "4" if name == "full" else None) for name in ("full", "diff", "archive")}
    for name, count in counts.items():
        if count is not None and not re.fullmatch(r"0*[1-9][0-9]{0,6}", count):
            raise Failed(f"{variable(f'retention-{name}')} is not allowed: a number from 1 to 9999999 is needed")
    kept = {name: int(count or 0) for name, count in counts.items()}
    for name, allowed in (("full", ("count", "time")), ("archive", ("full", "diff", "incr"))):
        kept[f"{name}_type"] = options.pop(f"retention-{name}-type", allowed[0])
        if kept[f"{name}_type"] not in allowed:
            raise Failed(f"{variable(f'retention-{name}-type')} is not allowed: one of {', '.join(allowed)} is needed")
    if kept.pop("full_type") == "time":
        kept.update(days=kept["full"], full=max(kept["full"] * 86400 // max(full_every, 86400), 1))
    if kept["archive_type"] != "incr":
        kept["archive"] = kept["archive"] or kept["diff"] * (kept["archive_type"] == "diff")
    return kept


def read_options(options):
    """Writes pgBackRest's configurations. Returns how often backups are due, and the moment that RESTORE names."""
    if problem := os.environ.get("FLUXPG_BACKUP_PROBLEM"):
        raise Failed(problem)
    own = {}
    for name, default in (("every", "1d"), ("full-every", "7d"), ("verify-every", "7d")):
        given = re.fullmatch(r"(\d+)(min|h|d)", options.pop(name, default))
        if not given:
            raise Failed(f"{variable(name)} is not allowed: a number with min, h or d is needed, such as 12h")
        own[name] = int(given[1]) * {"min": 60, "h": 3600, "d": 86400}[given[2]]
    restore = os.environ.get("RESTORE") or "latest"
    if restore != "latest":
        try:
            own["target"] = moments.exact(moments.parse_restore(restore))
        except Failed as error:  # a cluster that has its database must go on with its backups
            own["restore-problem"] = str(error)
    own["retention"] = retention(options, own["full-every"])
    if "type" not in options:
        raise Failed("BACKUP_TYPE is missing: s3, azure, gcs, sftp or posix. Or name a bucket in BACKUP_URL")
    for name in options:
        if subprocess.run(["pgbackrest", "help", "backup", f"repo1-{name}"], capture_output=True).returncode != 0:
            raise Failed(f"{variable(name)} is not known: pgBackRest has no option repo1-{name}")
        if name not in CONTENTS and "\n" in options[name]:
            raise Failed(f"{variable(name)} is not allowed: it has more than one line")
    for name in CONTENTS:
        if not options.get(name, "/").startswith("/"):
            whole = "\n" in options[name] or options[name].startswith('{"')  # JSON has \n inside its strings
            write(f"/etc/pgbackrest/{name}", (options[name] if whole else options[name].replace("\\n", "\n")) + "\n")
            options[name] = f"/etc/pgbackrest/{name}"
    write(CONF, pgbackrest_conf(options, f"/{app()}"))
    source = restore_from()
    if not source.isprintable():
        raise Failed("RESTORE_FROM is not allowed: it has a control character, but must be the name of an app or a path")
    if source and source != app() and options.get("path", f"/{app()}").strip("/") == source.strip("/"):
        raise Failed(f"BACKUP_PATH names the backups of RESTORE_FROM={source}, and this app must not write there. "
                     "Remove BACKUP_PATH, or the path in BACKUP_URL")
    path = "/" + (source or app()).lstrip("/")
    write(SOURCE, pgbackrest_conf({**options, "path": path} if source else options, path))
    if as_of := os.environ.get("RESTORE_AS_OF"):
        try:
            moment = moments.parse_as_of(as_of, time.time())
            write(AS_OF, repository.conf_as_of(SOURCE, moment))
            own["as-of"] = moments.exact(moment)
        except Failed as error:
            own["restore-problem"] = str(error)
    return own


@functools.cache
def settings():
    """Those of fluxpgd, from the environment and fluxpg.yml. It prints nothing if one of them is wrong."""
    said = subprocess.run(["fluxpgd", "--config", contract.DAEMON_CONFIG, "--print-effective"], capture_output=True, text=True)
    return yaml.safe_load(said.stdout) or {"app_name": os.environ.get("APP_NAME") or os.environ.get("FLUX_APP_NAME") or "myapp-postgres",
                                           "ports": {"postgres": os.environ.get("POSTGRES_PORT") or 5432}}


def app():
    return settings()["app_name"]


def write_files():
    for path in (OWN, CONF, SOURCE, AS_OF, PATRONI, writer.ROLE, writer.WATCH, writer.WATCH_BEFORE_RESTORE):
        if os.path.exists(path):
            os.unlink(path)
    # Left by `backup check --restore`, and by a restore of an earlier version, if the container ended meanwhile.
    for directory in [*HOME.glob(scratch.PREFIX + "*"), f"{DATA}/.restore"]:
        shutil.rmtree(directory, ignore_errors=True)
    options = {name[len("BACKUP_"):].lower().replace("_", "-"): value for name, value in os.environ.items() if name.startswith("BACKUP_") and value}
    options = {name: value for name, value in options.items() if name not in OF_FLUX}
    if not options and not os.environ.get("RESTORE"):
        return
    own = {"app": app(), "port": str(settings()["ports"]["postgres"]),
           "restore": os.environ.get("RESTORE", ""), "restore-from": restore_from(), "imports": bool(os.environ.get("IMPORT_FROM")),
           "database": os.environ.get("POSTGRES_DB") or os.environ.get("POSTGRES_USER", ""),
           "on-flux": os.getppid() == 1 and not settings().get("nodes"),  # only a node's entrypoint has that id
           "environment": {name: os.environ[name] for name in OF_AWS if name in os.environ}}
    os.makedirs(drops.NOTED.parent, 0o700, exist_ok=True)
    shutil.chown(drops.NOTED.parent, "postgres")
    patroni = {}
    try:
        own.update(read_options(options))
        patroni["postgresql"] = {"parameters": {"archive_mode": "on", "archive_timeout": SEGMENT_EVERY,
                                                "archive_command": '/usr/local/bin/pgbackrest-push "%p"'}}
    except Failed as error:
        own["problem"] = str(error)
    write(OWN, json.dumps(own))
    write(PATRONI, json.dumps(patroni, indent=1))


def main(_):
    while True:
        try:
            write_files()
            break
        except OSError as error:  # without these files, a new cluster would begin with an empty database instead of the backup
            print(f"the container does not start, because its files for backups cannot be written: {error}", flush=True)
            time.sleep(10)
