"""docker/release goes on only with a green result of each shard, from the candidate or later."""
import json

import pytest

SHARDS = ("fixed", "one", "two")
PACKAGING_BEGINS = 42  # the exit code of the small project's docker/package


def give_result(project, shard, commit, **fields):
    result = {"shard": shard, "commit": commit, "passed": 1, "failed": [], "skipped": [], "passed_only_when_rerun": []}
    project.write(f"tests/results/{shard}.json", json.dumps(result | fields))


@pytest.fixture
def commits(project):
    """All results are green, and from the candidate."""
    earlier = project.commit()
    candidate = project.set_version("1.1.0")
    aside = project.commit()
    project.git("reset", "--hard", candidate)
    for shard in SHARDS:
        give_result(project, shard, candidate)
    project.commit()
    return {"earlier": earlier, "candidate": candidate, "aside": aside, "unknown": "f" * 40, "name": "HEAD"}


def assert_refused(project, words):
    done = project.run("docker/release")
    assert done.returncode == 1 and words in done.stdout, done.stdout


def test_results_of_real_runs_are_accepted_and_printed(project):
    for shard in SHARDS:
        assert project.run("tests/run", shard).returncode == 0
    project.set_version("1.0.0", "# a later fix")
    done = project.run("docker/release")
    assert done.returncode == PACKAGING_BEGINS and done.stdout.count("passed on") == len(SHARDS), done.stdout
    assert done.stdout.count("later changes: 1") == len(SHARDS)
    project.set_version("1.0.1")
    assert_refused(project, "lacks the candidate")


@pytest.mark.parametrize("shard", SHARDS)
def test_missing_result_is_refused(project, commits, shard):
    assert project.run("docker/release").returncode == PACKAGING_BEGINS
    project.git("rm", f"tests/results/{shard}.json")
    project.commit()
    assert_refused(project, f"commit its result for: {shard}.")


@pytest.mark.parametrize("fields", [{"failed": ["a"]}, {"skipped": ["a"]}, {"passed": 0}])
def test_red_result_is_refused(project, commits, fields):
    give_result(project, "one", commits["candidate"], **fields)
    project.commit()
    assert_refused(project, "red on")


@pytest.mark.parametrize("commit, words", [("earlier", "lacks the candidate"), ("aside", "not in this history"),
                                           ("unknown", "not in this history"), ("name", "no result of this shard")])
def test_result_of_another_commit_is_refused(project, commits, commit, words):
    give_result(project, "one", commits[commit])
    project.commit()
    assert_refused(project, words)


@pytest.mark.parametrize("text", [None, "", "[]", "{}"])
def test_other_file_is_refused(project, commits, text):
    project.write("tests/results/one.json", json.dumps(project.result("two")) if text is None else text)
    project.commit()
    assert_refused(project, "no result of this shard")


def test_uncommitted_change_is_refused(project, commits):
    project.write("script", "changed")
    assert_refused(project, "without uncommitted changes")


def test_workflow_has_each_shard(request):
    root = request.config.rootpath
    shards = [row.split()[0] for row in (root / "tests/places.txt").read_text().splitlines() if row.split()[1:2] == ["shard"]]
    assert f"shard: [fixed, {', '.join(shards)}]" in (root / ".github/workflows/shards.yml").read_text()
