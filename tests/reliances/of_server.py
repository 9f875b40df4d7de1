"""What the module relies on in each server, with or without a pool."""
import os
import pathlib
import re
import subprocess
import time

from fluxpg import contract
from rig import PORTS, expect, is_silent, outcome, run, wait_until


def check_restart(rig):
    """pg_ctl restart runs the program that my_exec_path names."""
    rig.start_primary()
    rig.pg_ctl("primary", "restart")
    expect(rig.sql("SHOW fluxpg.changes"), "0")


def check_temporary_objects(rig):
    """A flag in MyXactFlags tells whether a statement has changed a temporary object."""
    rig.start_primary()
    before = int(rig.sql("SHOW fluxpg.changes"))
    rig.sql("CREATE TEMP TABLE own (); ALTER TABLE own ADD m int")
    expect(int(rig.sql("SHOW fluxpg.changes")), before)
    rig.sql("CREATE TEMP TABLE own (); ALTER TABLE own ADD m int; ALTER TABLE t ADD m int")
    expect(int(rig.sql("SHOW fluxpg.changes")), before + 1)


def check_log_level(rig):
    """The variable behind log_min_messages decides what the hook for the log gets."""
    rig.start_primary("log_min_messages = panic")
    expect(rig.sql("SHOW log_min_messages"), "panic")
    assert "ready to accept connections" in pathlib.Path(contract.SERVER_MESSAGES).read_text()
    assert "ready to accept connections" not in rig.log("primary")


def check_log_names(rig):
    """A hook for the log may write the same message itself."""
    rig.start_primary()
    expect(outcome(lambda: rig.connect(user="x\nforged")), "28000")
    expect(outcome(rig.connect(application_name="LOG:  a").sql, "SELECT 1 / 0"), "22012")
    expect(len(re.findall(r"^x.*forged.*FATAL", rig.log("primary"), re.M)), 1)
    expect(rig.log("primary").count("division by zero"), 1)


def check_priority(rig):
    """Each session and worker commits a transaction when it has started."""
    rig.start_primary()
    session = rig.connect()
    # The session was started with the postmaster's priority, and so is its worker.
    session.begin("SET debug_parallel_query = on; SELECT pg_sleep(60)")
    worker = wait_until(lambda: rig.sql("SELECT pid FROM pg_stat_activity WHERE leader_pid IS NOT NULL AND wait_event = 'PgSleep'"))
    expect([os.getpriority(os.PRIO_PROCESS, pid) for pid in (session.process_id(), int(worker))], [19, 19])


def check_reserve(rig):
    """The reserve of sessions is checked after the hook for logins, with the process's own copy of the settings."""
    rig.start_primary()
    refusals = [each for each in (outcome(rig.connect) for _ in range(30)) if isinstance(each, str)]
    expect(set(refusals), {"53300"})
    own = [outcome(lambda: rig.connect(user="fluxpg_pool")) for _ in refusals[1:]]
    expect([each for each in own if isinstance(each, str)], [])


def check_signals(rig):
    """The handlers of SIGINT and SIGTERM decide whether a commit stops waiting for its standby."""
    rig.start_cluster()
    with rig.without_wal("standby"):
        cancelled, ended = (rig.begin_to_wait("INSERT INTO t VALUES (2)") for _ in range(2))
        cancelled.cancel()
        rig.sql(f"SELECT pg_terminate_backend({ended.process_id()})")
        assert is_silent(cancelled) and is_silent(ended, 0)
        expect(rig.sql("SELECT count(*) FROM t"), "1")
    cancelled.result()
    expect(cancelled.notices, [])


def check_standby_positions(rig):
    """WalSndCtl and the slots tell what the standbys have confirmed."""
    rig.start_cluster()
    rig.pg_ctl("standby", "stop", "-m", "immediate")
    rig.begin_to_wait("INSERT INTO t VALUES (2)")
    rig.pg_ctl("primary", "restart", "-m", "immediate")
    reader = rig.connect()
    reader.begin("SELECT count(*) FROM t")
    assert is_silent(reader)
    rig.start("standby")
    expect(reader.result(), [["2"]])


def check_old_lease(rig):
    """The redo function of RM_XLOG_ID sees the record of a lease."""
    rig.start_cluster()
    began = time.monotonic()
    # psql ends at the answer, which it does not know.
    subprocess.run(["psql", f"--port={PORTS['primary']}", "-U", "fluxpg_pool", "postgres", "-c", "-- fluxpg: lease standby"],
                   capture_output=True, timeout=60)
    end = rig.sql("SELECT pg_current_wal_insert_lsn()")
    wait_until(lambda: rig.sql(f"SELECT pg_last_wal_receive_lsn() >= '{end}'", "standby") == "t")
    rig.sql("SELECT pg_promote()", "standby")
    rig.sql("CREATE TABLE first ()", "standby")
    assert time.monotonic() - began >= contract.LEASE_MS / 1000


def check_own_lease(rig):
    """A worker can be registered in the hook for shared memory, and a session can wait while it sends an error."""
    rig.start_cluster(has_leader_key=False)
    reader, failing = rig.connect(), rig.connect()
    with rig.without_wal("standby"):
        time.sleep(contract.LEASE_MS / 1000)
        reader.begin("TABLE t")
        failing.begin("TABLE missing")
        assert is_silent(reader) and is_silent(failing)
    expect(reader.result(), [["1"]])
    expect(outcome(failing.result), "42P01")


def check_new_timeline(rig):
    """A WAL receiver calls the functions in WalReceiverFunctions to learn of a new timeline, and to stream it."""
    rig.start_cluster(standbys=("standby", "other"), quorum=2)
    rig.sql("INSERT INTO t SELECT generate_series(1, 20000)")
    wait_until(lambda: rig.sql("SELECT count(*) FROM t", "standby") == "20001")
    rig.pg_ctl("primary", "stop", "-m", "fast")  # both standbys get all WAL; one that is ahead could not follow the other
    rig.pg_ctl("other", "promote")
    rig.change("standby", "primary_slot_name", "")
    rig.change("standby", "primary_conninfo", f"port={PORTS['other']} user=postgres")
    rig.sql("INSERT INTO t VALUES (0)", "other")
    wait_until(lambda: rig.sql("SELECT count(*) FROM t", "standby") == "20002")
    segment, size = rig.sql("SELECT file_name || ' ' || file_offset FROM pg_walfile_name_offset(pg_last_wal_replay_lsn())", "other").split()
    run("cmp", "-n", size, f"rig/other/pg_wal/{segment}", f"rig/standby/pg_wal/{segment}")
    start, = re.findall(r"received replication command: START_REPLICATION \w+/(\w+) TIMELINE 2", rig.log("other"))
    assert int(start, 16) % (1 << 24) > 1_000_000, "the whole segment was sent again"


def check_subscription_reports(rig):
    """A subscription reports its position with walrcv_send."""
    def source_may_forget():
        return int(rig.sql(f"SELECT count(*) FROM pg_replication_slots WHERE confirmed_flush_lsn >= '{end}'", "source"))

    rig.start_cluster()
    rig.start_primary("wal_level = logical", name="source")
    rig.sql("CREATE PUBLICATION everything FOR ALL TABLES", "source")
    for name in ("of_a_user", contract.IMPORT_SUBSCRIPTION):  # that of an import makes the database read-only
        rig.sql(f"CREATE SUBSCRIPTION {name} CONNECTION 'port={PORTS['source']} dbname=postgres' "
                "PUBLICATION everything WITH (copy_data = false)")
    rig.sql("INSERT INTO t VALUES (2)", "source")
    wait_until(lambda: rig.sql("SELECT count(*) FROM t") == "3")
    with rig.without_wal("standby"):
        end = rig.sql("INSERT INTO t VALUES (3) RETURNING pg_current_wal_insert_lsn()", "source")
        wait_until(lambda: rig.sql("SELECT count(*) FROM t") == "5")
        time.sleep(2.5)  # two reports
        assert not source_may_forget()
    wait_until(lambda: source_may_forget() == 2)
