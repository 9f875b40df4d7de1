"""An import that 0.3.0 has begun is finished by this version."""
from releases import RELEASE_0_3, needs, released_image
from sources import APP, AS_APP, contents, source_beside
from stores import wait_for_status


@needs(RELEASE_0_3)
def test_following_goes_on_after_an_update(make_cluster, image):
    cluster = make_cluster(1, start=False, image=released_image(RELEASE_0_3), env={**APP, "IMPORT_FOLLOW": "on"})
    node, = cluster.nodes
    with source_beside(cluster, 1, "-c wal_level=logical") as source:
        source.sql("BEGIN READ WRITE; ALTER DATABASE shop RESET default_transaction_read_only; COMMIT")
        source.sql("CREATE FUNCTION one() RETURNS int LANGUAGE sql AS '\n-- a remark\n\nSELECT 1'; COMMENT ON TABLE orders IS 'ours'")
        node.env["IMPORT_FROM"] = source.url()
        node.start()
        wait_for_status(node, "MB behind")
        node.stop()
        source.sql("INSERT INTO orders (customer) VALUES (1); CREATE INDEX late ON orders_0 (customer)")
        node.replace(image=image)
        wait_for_status(node, "MB behind")
        assert "since the copy: index public.late. Add" in node.ctl("import", "finish").stderr
        source.sql("DROP INDEX late; REFRESH MATERIALIZED VIEW \"Books\".totals")
        node.exec("fluxpgctl", "import", "finish")
        assert "at the copy" in node.ctl("import", "report").stdout
        assert contents(node.connect(**AS_APP)) == contents(source.connect()) and source.ours() == []
