"""What an import cannot carry over is named before it, and stays a warning after it."""
from followed import import_says, refusal
from sources import APP, source_beside
from stores import status_text, wait_for_status
from waiting import wait_until

WARNING = "[import-incomplete]"


def test_warning_stays_until_it_is_acknowledged(make_cluster):
    cluster = make_cluster(2, start=False, env=APP)
    with source_beside(cluster, 0) as source:
        source.sql("CREATE DATABASE other", database="postgres")
        for node in cluster.nodes:
            node.env["IMPORT_FROM"] = source.url()
        cluster.start()
        first = cluster.wait_healthy()
    second, = cluster.standbys()
    said = wait_for_status(second, WARNING)
    assert "Other databases are left out: other." in said and "[import-report]" in said
    assert "on the primary" in refusal(second, "acknowledge")
    second.stop()
    second.replace(env={"IMPORT_FROM": None})
    cluster.wait_healthy()
    assert cluster.switch_over() is second
    wait_until("only that warning is left", lambda: WARNING in (said := status_text(first)) and "[import-report]" not in said)
    assert "Other databases are left out: other." in import_says(second, "acknowledge")
    wait_until("the warning has ended", lambda: not any(WARNING in status_text(node) for node in cluster.nodes))
    assert cluster.switch_over() is first
    assert WARNING not in wait_for_status(first, "[import-report]")
    assert "nothing to acknowledge" in import_says(first, "acknowledge") and "left out: other." in import_says(first, "report")
