"""A chain of backups that the last release has begun goes on, although that has stored small files in blocks."""
from releases import LAST_RELEASE, released_image
from stores import archive, backups, lose_all_nodes, signed_bucket, start_with_backup

CONTENT = "SELECT sum(n), count(*) FROM (TABLE small0 UNION ALL TABLE small1 UNION ALL TABLE small2) all_rows"


def test_chain_of_the_release_goes_on_and_restores_from_a_busy_bucket(make_cluster, image):
    cluster = make_cluster(1, start=False, image=released_image(LAST_RELEASE))
    bucket = signed_bucket(cluster)
    node = start_with_backup(cluster)
    node.sql("CREATE TABLE small0 AS SELECT generate_series(1, 5000) n; CREATE TABLE small1 AS TABLE small0")
    node.exec("fluxpgctl", "backup", "now", "full")
    full = backups(node)[-1]
    node.stop()
    node.replace(image=image)
    cluster.wait_healthy()
    node.sql("UPDATE small1 SET n = 0 WHERE n = 7; CREATE TABLE small2 AS TABLE small0")
    node.exec("fluxpgctl", "backup", "now")
    last, content = backups(node)[-1], node.rows(CONTENT)
    assert last.startswith(f"{full}_")
    archive(node)
    bucket.behave(every=50, only="^GET")
    lose_all_nodes(cluster, RESTORE="latest")
    assert cluster.primary().rows(CONTENT) == content
    assert f"restored {last}" in node.log("patroni") and any(request.endswith(" -> 429") for request in bucket.requests())
