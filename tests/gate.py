#!/usr/bin/python3
"""Prints the committed result of the fixed set and of each shard. Fails unless all are green, and from the candidate or later.

The candidate is the commit that sets the present version. docker/release calls this in the repository's root.
"""
import json
import re
import subprocess
import sys

from summary import is_green


def git(*arguments):
    """Returns None if the command fails."""
    done = subprocess.run(["git", *arguments], capture_output=True, text=True)
    return done.stdout.strip() if done.returncode == 0 else None


def is_ancestor(earlier, later):
    return git("merge-base", "--is-ancestor", earlier, later) is not None


def judge(shard, candidate):
    """Returns whether its result allows a release, and a sentence about it."""
    text = git("show", f"HEAD:tests/results/{shard}.json")
    if text is None:
        return False, "no result is committed"
    try:
        result = json.loads(text)
        commit, green, rerun = result["commit"], is_green(result), result["passed_only_when_rerun"]
        is_own = result["shard"] == shard and re.fullmatch("[0-9a-f]{40,}", commit)
    except (ValueError, KeyError, TypeError):
        is_own = False
    if not is_own:
        return False, "the file is no result of this shard"
    if not is_ancestor(commit, "HEAD"):
        return False, f"the result is from {commit[:8]}, which is not in this history"
    if not is_ancestor(candidate, commit):
        return False, f"the result is from {commit[:8]}, which lacks the candidate"
    if not green:
        return False, f"red on {commit[:8]}: {', '.join(result['failed'] + result['skipped'])}"
    later = git("rev-list", "--count", f"{commit}..HEAD", "--", ".", ":!tests/results")
    second_tries = "".join(f"\n    passed only when rerun: {name}" for name in rerun)
    return True, f"{result['passed']} passed on {commit[:8]}; later changes: {later}{second_tries}"


def main():
    if git("status", "--porcelain") != "":
        sys.exit("A release needs a clone without uncommitted changes. docker/package builds the files for your own use.")
    version = re.search(r"^project\(fluxpg VERSION \S+ ", git("show", "HEAD:CMakeLists.txt"), re.M)[0]
    candidate = git("log", "-1", "--format=%H", f"-S{version}", "--", "CMakeLists.txt")
    print(f"The candidate of {version.split()[-1]} is {candidate[:8]}.")
    shards = re.findall(r"^(\w+) +shard ", git("show", "HEAD:tests/places.txt"), re.M)
    lacking = []
    for shard in ["fixed", *shards]:
        allows, sentence = judge(shard, candidate)
        print(f"{shard + ':':12}{sentence}", flush=True)
        if not allows:
            lacking.append(shard)
    if lacking:
        sys.exit(f"Nothing is released. Run `tests/run NAME` and commit its result for: {', '.join(lacking)}.\n"
                 "docker/package builds the files for your own use.")


if __name__ == "__main__":
    main()
