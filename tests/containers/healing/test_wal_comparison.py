"""compare-wal tells from real WAL files whether a server can follow the primary, and whether it has commits of its own."""
import json

import pytest

from test_new_timeline import PORTS, running
from waiting import CommandFailed

COMPARE = """python3 -c "
import json, pathlib, shutil
from fluxpg.common.session import Session
from fluxpg.common.wal_files import WalFiles
from fluxpg.wal_comparison import PrimarysWal, compare
own = WalFiles(pathlib.Path('{}/pg_wal'), pathlib.Path(shutil.which('pg_waldump')))
print(json.dumps(compare(own, PrimarysWal(Session(port={}, dbname='postgres')))))"
"""
WRITES = {"none": "CHECKPOINT", "some": "INSERT INTO t VALUES (1); CHECKPOINT"}


@pytest.fixture
def servers(image):
    with running(image) as made:
        yield made


def compared(servers, name, primary):
    answer = json.loads(servers.shell(COMPARE.format(name, PORTS[primary])))
    return answer["fit"], answer["own_commits"]


def delete_wal(servers, primary):
    servers.change(primary, "wal_keep_size", 0)
    for _ in range(4):
        servers.sql(primary, "SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal(); CHECKPOINT")


def test_standby_fits_until_the_wal_is_gone(servers):
    assert compared(servers, "standby", "old") == ("fits", "none")
    servers.follow("standby", None)
    servers.write("old", "new")
    servers.promote()
    assert compared(servers, "standby", "new") == ("fits", "none")
    delete_wal(servers, "new")
    assert compared(servers, "standby", "new") == ("wal-is-gone", "none")
    servers.shell("rm -r standby/pg_wal")
    assert compared(servers, "standby", "new") == ("fits", "none")


@pytest.mark.parametrize("commits", WRITES)
def test_former_primary_has_own_commits_only_if_it_has_made_some(servers, commits):
    servers.follow("new", None)
    servers.sql("old", WRITES[commits])
    servers.promote()
    servers.write("new")
    assert compared(servers, "old", "new") == ("can-rewind", commits)
    delete_wal(servers, "new")
    assert compared(servers, "old", "new") == ("has-diverged", commits)


@pytest.mark.parametrize("skips, commits", [(True, "some"), (False, "none")])
def test_commits_on_a_former_timeline_count_after_a_loss(servers, skips, commits):
    servers.follow("new", None)
    servers.write("old", "standby")
    if skips:
        servers.shell("touch new/pg_wal/00000002.history")
    servers.promote()
    servers.write("new")
    # As if it had received these files.
    servers.shell("pg_ctl stop -m immediate -D standby; cp new/pg_wal/0000000[23]* standby/pg_wal")
    assert compared(servers, "standby", "new") == ("fits", commits)


def test_killed_reader_gives_no_answer(servers):
    servers.shell("mkdir bin; printf '#!/bin/sh\\nkill -KILL $$' > bin/pg_waldump; chmod +x bin/pg_waldump")
    with pytest.raises(CommandFailed, match="pg_waldump ended with -9"):
        servers.shell("PATH=/tmp/bin:$PATH " + COMPARE.format("standby", PORTS["old"]))


@pytest.mark.parametrize("commits", WRITES)
def test_server_that_was_started_by_hand_has_diverged(servers, commits):
    servers.shell("pg_ctl stop -D standby; rm standby/standby.signal")
    servers.start("standby")
    servers.sql("standby", WRITES[commits])
    assert compared(servers, "standby", "old") == ("has-diverged", commits), "it is ahead"
    servers.write("old")
    assert compared(servers, "standby", "old") == ("has-diverged", commits)


def test_commit_of_a_server_that_was_started_by_hand_counts_after_its_wal_is_deleted(servers):
    servers.shell("pg_ctl stop -D standby; rm standby/standby.signal")
    servers.start("standby")
    servers.sql("standby", WRITES["some"])
    delete_wal(servers, "standby")
    assert compared(servers, "standby", "old") == ("has-diverged", "some")


def test_standby_in_the_middle_of_a_huge_record_needs_only_its_rest(servers):
    servers.sql("old", "SELECT pg_logical_emit_message(true, '', repeat('x', 80 << 20))")
    servers.write("old", "standby")
    # The standby has four of its six files, and the primary has deleted the first three.
    servers.shell("""pg_ctl stop -m immediate -D standby; cd standby/pg_wal; rm $(ls | grep ^0 | tail -n 2)
                     for name in $(ls | grep ^0 | head -n -1); do rm -f ../../old/pg_wal/$name; done""")
    assert compared(servers, "standby", "old") == ("fits", "none")
