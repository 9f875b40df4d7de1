"""A node starts with its own data, whatever a crash has left behind, and whatever setting has changed."""
import shutil
import time

from cluster import PGDATA, QUICK_REPAIRS
from symptoms import conditions, edit_config, wait_for_condition, was_set_aside
from waiting import run, wait_until

STARTED = "SELECT pg_postmaster_start_time()"


def put(node, path, content):
    """Into a container that does not run."""
    file = node.cluster.folder / "file"
    file.write_text(content)
    run("docker", "cp", file, f"{node.container}:{path}")


def restart_all(cluster):
    cluster.kill()
    cluster.start()


def test_power_cut_on_all_hosts_needs_no_operator(cluster):
    primary, (a, b), writer = cluster.primary(), cluster.standbys(), cluster.writer()
    cluster.kill()
    for node, content in ((primary, ""), (a, "\0" * 80), (b, "")):
        (node.folder / "postgres/postmaster.pid").write_text(content)
    put(a, "/run/postgresql/.s.PGSQL.5432.lock", "")
    put(a, "/etc/fluxpg/tls/server.crt", "")
    shutil.rmtree(b.folder / "postgres/pg_notify")
    (b.folder / "postgres/postgresql.auto.conf").write_bytes(bytes(range(200)))
    next(primary.folder.glob("postgres/pg_replslot/*/state")).write_text("")
    cluster.start()
    new = cluster.wait_healthy()
    writer.wait_for_more()
    assert writer.missing(new) == [] and not any(map(was_set_aside, cluster.nodes))


def test_setting_that_does_not_start_stops_at_one_standby(cluster):
    primary, (a, b), writer = cluster.primary(), sorted(cluster.standbys(), key=str), cluster.writer()
    started = [node.sql(STARTED) for node in (primary, b)]
    primary.exec("patronictl", "edit-config", "--force", "-p", "shared_preload_libraries=no_such_library")
    wait_until("a restart is pending", lambda: all(node.patroni().get("pending_restart") for node in cluster.nodes))
    answer = primary.ctl("restart", "--pending")
    print(answer.stderr)
    assert answer.returncode == 1 and "no_such_library" in answer.stderr
    wait_for_condition(b, "settings-refused", a.name, 'could not access file "no_such_library"')
    assert [node.sql(STARTED) for node in (primary, b)] == started

    cluster.kill()
    (primary.folder / "postgres/postgresql.auto.conf").write_text("huge_pages = on\n")
    cluster.start()
    wait_for_condition(a, "settings-refused", primary.name, "huge_pages")
    assert writer.missing(cluster.wait_streaming()) == []
    new = cluster.standbys()[0]
    new.wipe("postgres")  # a clone has only the primary's memory
    new.start()
    cluster.wait_streaming()

    a.exec("patronictl", "edit-config", "--force", "-p", "shared_preload_libraries=null", "-p", "huge_pages=null")
    cluster.wait_healthy()
    assert not any(map(was_set_aside, cluster.nodes))


KILL_TWO_POSTMASTERS = f"""
old=$(head -1 {PGDATA}/postmaster.pid); kill -KILL $old
until new=$(head -1 {PGDATA}/postmaster.pid 2> /dev/null) && [ "${{new:-$old}}" != $old ]; do :; done; kill -KILL $new"""


def test_only_a_refusal_brings_the_last_settings_back(cluster):
    primary, (a, _) = cluster.primary(), cluster.standbys()
    edit_config(a, work_mem="77MB")
    a.exec("timeout", "120", "sh", "-c", KILL_TWO_POSTMASTERS)
    assert wait_until("it runs again", lambda: a.sql("SHOW work_mem")) == "77MB"
    assert not conditions(a, "settings-refused")
    cluster.wait_streaming()

    def change(setting, query, value):
        primary.exec("patronictl", "edit-config", "--force", "-p", setting)
        wait_until(f"it has {setting}", lambda: primary.sql(query) == value)

    def restart():
        primary.exec("patronictl", "restart", "--force", primary.env["APP_NAME"], primary.name)

    change("synchronous_commit=off", "SHOW synchronous_commit", "off")
    restart()
    change("synchronous_commit=null", "SHOW synchronous_commit", "on")
    change("shared_preload_libraries=no_such_library", "SELECT bool_or(pending_restart) FROM pg_settings", True)
    restart()
    assert primary.sql("SHOW synchronous_commit") == "on"
    wait_for_condition(a, "settings-refused", primary.name, 'could not access file "no_such_library"', "shared_preload_libraries")
    change("temp_buffers=9MB", "SHOW temp_buffers", "9MB")


def test_first_aid_lets_a_node_without_a_database_clone(cluster):
    empty, spoilt = cluster.standbys()
    for node in (empty, spoilt):
        node.wipe("postgres")
        (node.folder / "postgres").mkdir()
        for name in ("pg_notify", "pg_replslot", "pg_stat_tmp") if node is spoilt else ():  # as version 0.3.0 has left it
            (node.folder / "postgres" / name).mkdir()
        run("chown", "-R", "999:999", node.folder / "postgres")
        if node is empty:
            run("docker", "run", "--rm", "--network=none", f"--volume={node.folder}/postgres:{PGDATA}", node.image,
                "first-aid", "clear", PGDATA)
            assert not list((node.folder / "postgres").iterdir())
        node.start()
        cluster.wait_healthy()


def test_removed_setting_that_a_slot_needs_stays(make_cluster):
    cluster = make_cluster(env={"POSTGRES_SETTINGS": "wal_level=logical"})
    primary, writer = cluster.wait_healthy(), cluster.writer()
    primary.sql("SELECT pg_create_logical_replication_slot('feed', 'test_decoding', false, false, true)")

    def is_copied():
        primary.sql("SELECT pg_log_standby_snapshot(); SELECT count(*) FROM pg_logical_slot_get_changes('feed', NULL, NULL)")
        return all(node.sql("SELECT NOT temporary FROM pg_replication_slots WHERE slot_name = 'feed'") for node in cluster.nodes)
    wait_until("the slot is copied", is_copied, step=2)
    for node in [*cluster.standbys(), primary]:
        node.stop()
        node.replace(env={"POSTGRES_SETTINGS": "work_mem=8MB"})
        cluster.wait_streaming()
    wait_for_condition(primary, "settings-refused", "wal_level")
    time.sleep(30)  # further restarts would have begun by now
    assert len(conditions(primary, "settings-refused")) == 1
    restart_all(cluster)
    assert writer.missing(cluster.wait_streaming()) == []
    assert all(node.sql("SHOW wal_level") == "logical" for node in cluster.nodes)
    assert cluster.primary().sql("SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'feed'") == 1


def test_file_that_ends_patroni_is_cleared(make_cluster):
    cluster = make_cluster(1, settings=QUICK_REPAIRS)
    node = cluster.wait_healthy()
    node.kill()
    (node.folder / "postgres/postmaster.pid").write_bytes(bytes(range(128, 256)))
    node.start()
    cluster.wait_healthy()


def test_stopped_processes_of_standbys_continue(cluster):
    primary, (a, b), writer = cluster.primary(), cluster.standbys(), cluster.writer()
    started = [node.sql(STARTED) for node in (a, b)]
    a.exec("sh", "-c", f"kill -STOP $(head -1 {PGDATA}/postmaster.pid)")
    b.exec("sh", "-c", "kill -STOP $(supervisorctl pid patroni)")
    wait_for_condition(primary, "process-stopped", a.name)
    for node in (a, b):
        wait_until(f"{node} clears", lambda: "clears what a crash" in node.log(), step=2)
    assert cluster.wait_healthy() is primary and writer.missing(primary) == []
    assert [node.sql(STARTED) for node in (a, b)] == started


def test_each_remedy_ends_its_programs_and_keeps_the_data(cluster):
    (a, b), writer = cluster.standbys(), cluster.writer()
    before = {node: (node.sql(STARTED), node.exec("supervisorctl", "pid", "patroni").stdout) for node in (a, b)}
    a.exec("sh", "-c", f"kill -STOP $(head -1 {PGDATA}/postmaster.pid); first-aid restart {PGDATA}")
    b.exec("first-aid", "kill-patroni", PGDATA)
    wait_until("it has restarted", lambda: a.sql(STARTED) != before[a][0])
    assert writer.missing(cluster.wait_healthy()) == []
    assert b.sql(STARTED) == before[b][0] and b.exec("supervisorctl", "pid", "patroni").stdout != before[b][1]
