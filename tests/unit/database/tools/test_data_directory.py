import pytest

from fluxpg.data_directory import choose

pytestmark = pytest.mark.usefixtures("data_contents")


# `v` is PostgreSQL's volume, and `w` another one.
@pytest.mark.parametrize("files, wish, last_used, chosen, why_not", [
    ("", "", "", "v", ""),
    ("v/lost+found/1", "", "", "v", ""),
    ("", "v/pgdata/", "", "v/pgdata", ""),
    ("", "w/17/main", "v", "w/17/main", ""),
    ("", "x", "", "v", "no volume"),
    ("", "v/../x", "", "v", "no volume"),
    ("", "v/it's", "", "v", "letters"),
    ("w/file", "w/file/x", "", "v", "not a directory"),
    ("w/photo", "w", "", "w/pgdata", "other files"),
    ("v/postgresql.conf", "", "v", "v", ""),
    ("v/PG_VERSION", "v/pgdata", "", "v", "already has data"),
    ("v/global/pg_control", "w", "", "v", "already has data"),
    ("v/PG_VERSION w/PG_VERSION", "w", "", "v", "already has data"),
    ("v/17/main/PG_VERSION", "", "", "v/17/main", "already has data"),
    ("v/a/PG_VERSION", "v/b", "", "v/a", "already has data"),
    ("v/a/PG_VERSION v/b/PG_VERSION", "v/b", "", "v/b", ""),
    ("w/PG_VERSION", "", "w", "w", "already has data"),
    ("v/pgsql_tmp.set-aside/PG_VERSION", "", "", "v", ""),
    ("v/base/1/1259", "w", "", "v", "already has data"),
    ("v/base/PG_VERSION", "v/base", "", "v/base", ""),
    ("w/pgdata", "w", "w", "w", ""),
    ("v/a.failed/PG_VERSION", "v/a", "v/a", "v/a", "")])
def test_pgdata_never_hides_data(tmp_path, files, wish, last_used, chosen, why_not):
    for name in files.split():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    choice = choose(wish and f"{tmp_path}/{wish}", tmp_path / "v", tmp_path / last_used if last_used else None, [tmp_path / "w"])
    assert choice.path == tmp_path / chosen
    assert why_not in choice.why_not and bool(why_not) == bool(choice.why_not)


def test_directory_that_cannot_be_read_is_not_passed_over(tmp_path):
    (tmp_path / "v").mkdir()
    (tmp_path / "v/global").symlink_to("global")
    assert choose(f"{tmp_path}/w", tmp_path / "v", None, [tmp_path / "w"]).path == tmp_path / "v"
