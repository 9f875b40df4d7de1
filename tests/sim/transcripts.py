#!/usr/bin/env python3
"""The transcripts in the pages are what `fluxpg-sim replay` prints. `--write` updates them.

A transcript is a `text` block right below a `bash` block that starts with `build/bin/fluxpg-sim replay` and ends with a
filter. This test runs both. Then it replaces ids by names, and wraps long lines.
"""
import difflib
import os
import pathlib
import re
import shlex
import subprocess
import sys
import textwrap

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/house"))
from house import files  # noqa: E402

BUILD = os.environ.get("FLUXPG_BUILD", ROOT / "build")
MAX_LINES = 15
MESSAGE = re.compile(r" *[\d.]+  \S+  ")  # what stands before it: time and node
TRANSCRIPT = re.compile(r"(```bash\n(build/bin/fluxpg-sim replay [^`]*)```\n\n```text\n)([^`]*)```")


def output(command, text=""):
    done = subprocess.run(["bash", "-c", command], cwd=ROOT, input=text, capture_output=True, text=True, timeout=50)
    assert done.returncode == 0, f"{command}\nends with exit code {done.returncode}: {done.stderr}"
    return done.stdout


def names_of_ids(trace):
    names = {member: node for node, member in re.findall(r"(node-\d+)  (?:this node is member|joining as learner) ([0-9a-f]+)", trace)}
    added = re.findall(r"closed as done: etcdctl member add (\S+).*?(node-\d+)  joining as learner", trace, re.DOTALL)
    clusters = dict.fromkeys(re.findall(r"cluster ([0-9a-f]{12,})", trace))
    return names | dict(added) | dict(zip(clusters, "ABCDEF"))


def transcript(command):
    replay, shown = command.split("|", 1)
    trace = output(replay.replace("build/bin", shlex.quote(f"{BUILD}/bin"), 1))
    text = re.sub(r" --peer-urls=\S+", "", output(shown, trace))
    for identity, name in names_of_ids(trace).items():
        text = text.replace(identity, name)
    lines = textwrap.dedent(text).splitlines()
    return "\n".join(textwrap.fill(line, 100, subsequent_indent=" " * MESSAGE.match(line).end()) for line in lines) + "\n"


found, wrong = 0, []
for page, text in files(ROOT, ".md"):
    for block in TRANSCRIPT.finditer(text):
        found += 1
        now = transcript(block[2])
        assert now.count("\n") <= MAX_LINES, f"{page}: a transcript has more than {MAX_LINES} lines:\n{now}"
        if now != block[3]:
            wrong.append("\n".join(difflib.unified_diff(block[3].splitlines(), now.splitlines(), page, "fluxpg-sim", lineterm="")))
            text = text.replace(block[0], f"{block[1]}{now}```")
    if "--write" in sys.argv:
        (ROOT / page).write_text(text)
assert found, "no page has a transcript"
if wrong:
    print(*wrong, sep="\n")
    sys.exit(0 if "--write" in sys.argv else "Read the difference. If the new lines are right: tests/sim/transcripts.py --write")
