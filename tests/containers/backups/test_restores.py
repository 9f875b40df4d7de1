"""A restore is complete, or says what is missing."""
import os

import pytest

from cluster import PGDATA
from stores import (archive, folder_store, lose_all_nodes, moment, numbers, restored, s3_store, start_with_backup, stored_file,
                    wait_for_status)
from waiting import wait_until


@pytest.fixture
def single(make_cluster):
    return make_cluster(1, start=False)


def commit(node, n):
    """Returns the stored segment that has the new row."""
    node.sql("INSERT INTO t VALUES (%s)", [n])
    return archive(node)


def test_a_dropped_table_is_restored_beside_the_cluster(single):
    s3_store(single)
    node = start_with_backup(single)
    node.sql("INSERT INTO t SELECT generate_series(1, 1000)")
    before = moment(node)
    node.sql("DROP TABLE t")
    archive(node)
    beside = single.add(env={"APP_NAME": "shop-before", "RESTORE": before, "RESTORE_FROM": "shop"})
    single.list([beside])
    beside.start()
    assert len(numbers(single.primary([beside]))) == 1000


def test_a_restore_to_a_time_can_be_followed_by_others(single):
    """After the first restore, the newest backup has writes that the database no longer has."""
    folder_store(single)
    node = start_with_backup(single)
    too_early = moment(node)
    commit(node, 1)
    wanted = moment(node)
    node.exec("patronictl", "pause", "--wait")
    node.exec("mkdir", f"{PGDATA}/.new", user="postgres")  # as in the first seconds of a database
    node.exec("fluxpgctl", "backup", "now")
    assert numbers(restored(single, too_early)) == []
    wait_for_status(node, "was restored up to")
    commit(node, 2)
    assert numbers(restored(single)) == [2]
    assert "is left out" in wait_for_status(node, "was restored up to 20")
    assert numbers(restored(single, wanted)) == [1]


def test_a_copied_store_restores_a_moment(single):
    store = folder_store(single)
    node = start_with_backup(single)
    commit(node, 1)
    before = moment(node)
    commit(node, 2)
    commit(restored(single, before), 3)
    wanted = moment(node)
    commit(node, 4)
    for file in store.rglob("*"):
        os.utime(file)
    assert numbers(restored(single, wanted)) == [1, 3]


def test_lost_history_files_are_replaced(single):
    store = folder_store(single)
    node = start_with_backup(single)
    commit(node, 1)
    commit(restored(single), 2)
    history, = store.glob("archive/main/*/*.history")
    history.unlink()
    assert numbers(restored(single)) == [1, 2]
    wait_until("the store has the file again", history.exists)
    assert "pages are right" in node.exec("fluxpgctl", "backup", "check", "--restore").stdout


@pytest.mark.parametrize("damage", ["lost", "replaced", "truncated"])
def test_a_restore_names_the_segment_that_stops_it(single, damage):
    store = folder_store(single)
    node = start_with_backup(single)
    node.exec("supervisorctl", "stop", "backup")  # it would heal the store
    first, second, _ = [stored_file(store, commit(node, n)) for n in (1, 2, 3)]
    name, late = second.name[:24], moment(node)
    if damage == "lost":
        second.unlink()
        assert name in node.ctl("backup", "list").stdout
    else:
        second.write_bytes(first.read_bytes() if damage == "replaced" else second.read_bytes()[:100])
        checked = node.ctl("backup", "check", "--restore")
        assert checked.returncode == 1 and name in checked.stderr
    lose_all_nodes(single, RESTORE=late)
    assert name in wait_for_status(node, "is tried again")
    if damage == "truncated":
        second.unlink()  # as the message advises
    assert numbers(restored(single)) == [1]
    assert name in wait_for_status(node, "the restore is incomplete")
    assert node.ctl("status").returncode != 0
    node.exec("rm", f"{PGDATA}/restored-incomplete")
    single.wait_healthy()


def test_a_timeline_of_unknown_origin_gets_standbys(single):
    """Nothing in the store tells where the backup's timeline began, so the new cluster's history is incomplete."""
    store = folder_store(single)
    node = start_with_backup(single)
    commit(restored(single), 1)
    lost = [*store.glob("archive/main/*/*.history"), *store.glob("archive/main/*/00000016*/*")]
    node.exec("fluxpgctl", "backup", "now", "full")
    node.exec("supervisorctl", "stop", "backup")  # it would heal the store
    commit(node, 2)
    for file in lost:
        file.unlink()
    lose_all_nodes(single, [node, single.add(), single.add()], RESTORE="latest", EXPECTED_NODES=3)
    single.wait_healthy()
    single.switch_over()
    assert numbers(single.wait_healthy()) == [1, 2]
