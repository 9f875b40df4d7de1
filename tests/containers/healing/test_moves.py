"""A node keeps its name when its address changes."""
from cluster import PGDATA
from waiting import wait_until


def own_list(make_cluster):
    cluster = make_cluster(start=False, env={"FLUX_API_URL": None})
    move(cluster, {node: node.address for node in cluster.nodes})
    return cluster, cluster.wait_healthy()


def move(cluster, addresses):
    for node, address in addresses.items():
        node.remove()
        node.address = address
        node.env["NODES"] = ",".join(addresses.values())
    cluster.start(*addresses)


def assert_every_port_serves(cluster, primary):
    primary.sql("CREATE TABLE IF NOT EXISTS through_ports (port int)")
    for node in cluster.running():
        for port in (5433, 6432):
            node.sql(f"INSERT INTO through_ports VALUES ({port})", port=port)
        assert node.sql("SELECT 1", port=5434) == 1


def test_cluster_starts_at_new_addresses(make_cluster):
    cluster, _ = own_list(make_cluster)
    writer = cluster.writer()
    cluster.kill()
    move(cluster, {node: f"{cluster.subnet}.{101 + number}" for number, node in enumerate(cluster.nodes)})
    primary = cluster.wait_healthy()
    writer.wait_for_more()
    assert writer.missing(primary) == []
    assert_every_port_serves(cluster, primary)
    assert {member["name"] for member in primary.status()["members"]} == {node.name for node in cluster.nodes}


def test_node_that_lags_does_not_win_at_the_primarys_address(make_cluster):
    cluster, primary = own_list(make_cluster)
    (lags, other), writer = cluster.standbys(), cluster.writer()
    lags.stop()
    writer.wait_for_more(20)
    writer.stop()
    cluster.kill()
    move(cluster, {lags: primary.address, primary: lags.address, other: other.address})
    new = cluster.wait_healthy()
    assert new is not lags and writer.missing(new) == []
    assert_every_port_serves(cluster, new)


def test_new_node_at_a_former_address_takes_another_name(cluster):
    moved, new = cluster.standbys()[0], cluster.add()
    new.address, moved.address = moved.address, f"{cluster.subnet}.101"
    moved.replace()
    cluster.list(cluster.nodes[:3])
    cluster.wait_healthy()
    cluster.list(cluster.nodes)
    new.start()
    new.name = wait_until("it has a name of its own", lambda: (name := new.patroni()["patroni"]["name"]) != moved.name and name)
    assert new.name.startswith(moved.name + "-")
    cluster.wait_streaming()
    for candidate in (moved, new):
        assert_every_port_serves(cluster, cluster.switch_over(candidate))


def test_node_with_data_gets_its_name_back_from_an_empty_one(make_cluster):
    # The empty node restarts to change its name, and must not count as dead meanwhile: a dead node may have finished its clone.
    cluster = make_cluster(settings={"gossip": {"suspicion_min": "20s", "suspicion_max": "20s"}})
    primary, (moved, _), new = cluster.wait_healthy(), cluster.standbys(), cluster.add()
    moved.stop()
    primary.exec("install", "-m0", "/dev/null", f"{PGDATA}/unreadable")  # no clone gets to its end
    new.address, moved.address = moved.address, f"{cluster.subnet}.101"
    cluster.list([node for node in cluster.nodes if node is not moved])
    new.start()
    wait_until("the empty node has the name", lambda: new.patroni()["patroni"]["name"] == moved.name)
    cluster.list(cluster.nodes)
    moved.replace()
    wait_until("the node with data streams", lambda: moved.sql("SELECT status = 'streaming' FROM pg_stat_wal_receiver"))
    assert moved.patroni()["patroni"]["name"] == moved.name
    primary.exec("rm", f"{PGDATA}/unreadable")
    new.name = wait_until("it has a name of its own", lambda: (name := new.patroni()["patroni"]["name"]) != moved.name and name)
    cluster.wait_streaming()
