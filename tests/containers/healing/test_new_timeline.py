"""A standby that turns to a new primary takes the begun WAL segment from its own disk, and ends up with the primary's bytes."""
import contextlib
import re

import pytest

from applications import major_of, stage
from waiting import run, wait_until

PORTS = {"old": 5501, "new": 5502, "standby": 5503}
SETTINGS = "fsync = off\nlog_replication_commands = on\nwal_retrieve_retry_interval = 50ms\nautovacuum = off\nwal_keep_size = 1GB"


class Container:
    """Runs PostgreSQL servers with fluxpg's module, without Patroni."""

    def __init__(self, container):
        self.container = container

    def shell(self, script):
        return run("docker", "exec", "-u", "postgres", "-w", "/tmp", self.container, "sh", "-ec",
                   "PATH=/usr/lib/postgresql/$PG_MAJOR/bin:$PATH; " + script).stdout.strip()

    def sql(self, name, statement):
        return self.shell(f'psql -p {PORTS[name]} -Atc "{statement}"')

    def change(self, name, setting, value):
        self.shell(f"echo \"{setting} = '{value}'\" >> {name}/postgresql.auto.conf")
        self.sql(name, "SELECT pg_reload_conf()")

    def start(self, name):
        self.shell(f"pg_ctl start -D {name} -l {name}.log -o '-p {PORTS[name]}' -p $(which postgres-with-module)")


class Servers(Container):
    """A primary and two standbys."""

    def __init__(self, container):
        super().__init__(container)
        self.shell(f"initdb -N -A trust old && echo '{SETTINGS}' >> old/postgresql.conf")
        self.start("old")
        for name in ("new", "standby"):
            self.shell(f"pg_basebackup -N -c fast -R -p {PORTS['old']} -D {name}")
            self.start(name)
        self.sql("old", "CREATE TABLE t AS SELECT generate_series(1, 20000) n")
        self.write("old", "new", "standby")

    def follow(self, name, primary):
        self.change(name, "primary_conninfo", f"port={PORTS.get(primary, 1)}")
        if not primary:
            wait_until("the stream has ended", lambda: not self.sql(name, "SELECT 1 FROM pg_stat_wal_receiver"), step=0.1)

    def write(self, primary, *standbys):
        self.sql(primary, "INSERT INTO t SELECT generate_series(1, 1000)")
        rows = self.sql(primary, "SELECT count(*) FROM t")
        wait_until("the rows arrive", lambda: all(self.sql(name, "SELECT count(*) FROM t") == rows for name in standbys), 60, 0.1)

    def promote(self):
        """Returns the name of the segment with the fork, without its timeline."""
        self.shell("pg_ctl stop -m immediate -D old; pg_ctl promote -D new")
        return self.sql("new", "SELECT pg_walfile_name(pg_current_wal_lsn())")[8:]

    def starts(self):
        """The timeline and the offset in the segment at which each stream from the new primary began."""
        found = re.findall(r"START_REPLICATION \w+/(\w+) TIMELINE (\d)", self.shell("grep 'received replication command' new.log"))
        return [(int(timeline), int(position, 16) % (1 << 24)) for position, timeline in found]

    def size(self):
        return self.sql("new", "SELECT file_offset FROM pg_walfile_name_offset(pg_current_wal_flush_lsn())")

    def wait_for_same_bytes(self, segment, size=None):
        size = size or self.size()
        compare = f"cmp -n {size} new/pg_wal/00000002{segment} standby/pg_wal/00000002{segment} && echo same"
        wait_until("the standby has the primary's bytes", lambda: self.shell(compare), 60, 0.1)


@contextlib.contextmanager
def running(image, *options, kind=Servers):
    container = run("docker", "run", "-d", "--init", "--network=none", "--no-healthcheck", "--label=fluxpg-test", "--env=FLUXPG_MUTANT",
                    *options, image, "sleep", 900).stdout.strip()
    try:
        yield kind(container)
    finally:
        run("docker", "rm", "-fv", container)


@pytest.fixture
def servers(image):
    with running(image) as made:
        yield made


def compile_module(image, folder, before=":"):
    """Compiles folder/module as the Dockerfile does, after the command `before`. Returns the option that puts it into a container."""
    compiler = stage("module", major_of(image))
    run("docker", "run", "--rm", f"--volume={folder}:/mutant", f"--volume={folder}/module:/source/database/extension", "--workdir=/mutant",
        compiler, "sh", "-ec", f"{before}; cmake --build /files --clean-first --target fluxpg; cp /files/database/fluxpg.so .")
    return f"--volume={folder}/fluxpg.so:/usr/lib/postgresql/{major_of(image)}/lib/fluxpg.so"


@pytest.mark.parametrize("behind", [False, True])
def test_only_what_is_missing_is_sent(servers, behind):
    if behind:
        servers.follow("standby", None)
        servers.write("old", "new")
    segment = servers.promote()
    servers.follow("standby", "new")
    servers.write("new", "standby")
    servers.wait_for_same_bytes(segment)
    assert [timeline for timeline, _ in servers.starts()] == ([1, 2] if behind else [2])
    assert all(offset > 1_000_000 for _, offset in servers.starts())
    assert servers.shell("grep -c 'command: IDENTIFY_SYSTEM' new.log") == "1"
    assert servers.shell(f"ls standby/pg_wal/archive_status | grep 00000001{segment}") == f"00000001{segment}.done"


def test_damaged_bytes_come_from_the_primary(servers):
    segment = servers.promote()
    servers.shell(f"printf damaged | dd of=standby/pg_wal/00000001{segment} bs=1 seek=500000 conv=notrunc")
    servers.follow("standby", "new")
    servers.write("new", "standby")
    servers.wait_for_same_bytes(segment)
    assert 400_000 < servers.starts()[0][1] <= 500_000


def test_bytes_beyond_the_fork_do_not_enter_the_new_timeline(servers):
    """After a restart, PostgreSQL replays the old timeline's file to its end, although it knows of the new one."""
    servers.follow("new", None)
    servers.write("old", "standby")
    segment = servers.promote()
    just_after_the_fork = servers.size()
    servers.sql("new", "CREATE TABLE more AS SELECT generate_series(1, 20000) n")
    servers.shell("pg_ctl stop -m immediate -D standby; cp new/pg_wal/*.history standby/pg_wal")
    servers.start("standby")
    servers.follow("standby", "new")
    servers.wait_for_same_bytes(segment, just_after_the_fork)
