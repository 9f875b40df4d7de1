"""The files of /docker-entrypoint-initdb.d run once per cluster, in the order of their names."""
import gzip

from symptoms import wait_for_condition
from waiting import wait_until

APPLICATION = {"POSTGRES_DB": "shop", "POSTGRES_USER": "app", "POSTGRES_PASSWORD": "application-of-the-test"}


def test_failed_file_runs_again_only_when_it_has_changed(make_cluster, tmp_path):
    def ran():
        return [name for name, in cluster.primary().rows("SELECT name FROM ran ORDER BY number", dbname="shop")]

    tmp_path.chmod(0o755)
    (tmp_path / "1.sql").write_text("CREATE TABLE ran (number serial, name text); INSERT INTO ran (name) VALUES ('first');")
    (tmp_path / "2.sql.gz").write_bytes(gzip.compress(b"INSERT INTO ran (name) VALUES ('packed');"))
    (tmp_path / "3.sql").write_text("INSERT INTO ran (name) VALUES ('broken');\nTABLE missing;")
    (tmp_path / "4.sh").write_text("psql -c \"INSERT INTO ran (name) VALUES ('script')\"")
    cluster = make_cluster(env=APPLICATION, args=[f"--volume={tmp_path}:/docker-entrypoint-initdb.d:ro"])
    wait_for_condition(cluster.wait_streaming(), "setup-stopped", "stopped at 3.sql", '"missing" does not exist')
    assert ran() == ["first", "packed", "broken"]

    wait_for_condition(cluster.switch_over(), "setup-stopped", "stopped at 3.sql")
    cluster.wait_streaming()
    assert ran() == ["first", "packed", "broken"]

    (tmp_path / "3.sql").write_text("INSERT INTO ran (name) VALUES ('corrected');")
    cluster.kill()
    cluster.start()
    wait_until("the last file has run", lambda: "script" in ran())
    primary = cluster.wait_healthy()
    assert ran() == ["first", "packed", "broken", "corrected", "script"]
    wait_until("the role is no superuser", lambda: primary.sql("SELECT NOT rolsuper FROM pg_roles WHERE rolname = 'app'"))
