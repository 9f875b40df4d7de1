"""Asks git which files have changed since CI last passed, and how lately."""
import subprocess

UNCOMMITTED = 0
COMMITS_READ = 500


def _git(*arguments: str) -> str:
    """Empty if git has no answer, as in a repository without a commit."""
    return subprocess.run(["git", "-c", "core.quotePath=off", *arguments], capture_output=True, text=True).stdout


def head() -> str:
    return _git("rev-parse", "--verify", "--quiet", "HEAD").strip()


def ages(green_commits: set[str]) -> dict[str, int]:
    """Returns the age of each changed file. The lower it is, the sooner its tests run.

    All commits since the last green one are one change, and have the age 1. Without a green commit nobody knows where the change
    begins. Then each commit is a change of its own, and the newest comes first.
    """
    log = _git("log", f"-{COMMITS_READ}", "--first-parent", "--no-renames", "--name-only", "--format=%x00%H")
    commits = [text.splitlines() for text in log.split("\0")[1:]]
    green = next((place for place, (name, *_) in enumerate(commits) if name in green_commits), None)
    found = {}
    for depth, (_, *files) in reversed(list(enumerate(commits[:green], 1))):
        found.update(dict.fromkeys(files, depth if green is None else 1))
    uncommitted = _git("diff", "HEAD", "--no-renames", "--name-only") + _git("ls-files", "--others", "--exclude-standard")
    return found | dict.fromkeys(uncommitted.splitlines(), UNCOMMITTED)
