"""Types the commands of the manual, and compares what they print with the output on the page."""
import dataclasses
import re
import textwrap

from cluster import ROOT
from waiting import run

BLOCK = re.compile(r"^( *)```bash\n(.*?)^\1```\n(?:\n```text\n(.*?)^```\n)?", re.S | re.M)


@dataclasses.dataclass
class Block:
    commands: str
    output: str

    @property
    def machines(self):
        return re.findall(r"db\d", self.commands.splitlines()[0]) if self.commands.startswith("# on ") else []


def section(page, heading=None):
    """The text below a heading, or else above the first one."""
    text = (ROOT / "docs" / f"{page}.md").read_text()
    return (text.split(f"\n## {heading}\n")[1] if heading else text).split("\n## ")[0]


def replaced(text, own):
    for placeholder, value in (own or {}).items():
        text = text.replace(placeholder, str(value))
    return text


def blocks(page, heading=None, own=None):
    """`own` has the values that a user would put in, such as a password."""
    found = [Block(replaced(textwrap.dedent(commands), own), output) for _, commands, output in BLOCK.findall(section(page, heading))]
    assert found, f"{page} has no commands under {heading}"
    return found


def variables(page, heading=None, own=None):
    """Those of the section's first block of variables."""
    lines = re.search(r"```ini\n(.*?)```", section(page, heading), re.S)[1].strip().splitlines()
    return dict(replaced(line.strip(), own).split("=", 1) for line in lines)


def missing_lines(shown, printed):
    """Blanks and line breaks do not count. Words with a digit, such as times and addresses, may differ, and ... stands for anything."""
    def shape(text):
        return re.sub(r"\S*\d\S*", "#", " ".join(text.split()))
    return [line for line in shown.splitlines() if not line.startswith("  node-")  # any node may have any role
            and not re.search(".*".join(re.escape(part) for part in shape(line).split("...")), shape(printed))]


class Reader:
    def __init__(self):
        self.differences = []

    def check(self, block, done):
        printed = done.stdout + done.stderr
        print(f"$ {block.commands}{printed}", flush=True)
        self.differences += missing_lines(block.output, printed)
        return printed

    def in_node(self, node, block, **options):
        return self.check(block, node.exec("bash", "-ec", block.commands, **options))

    def here(self, folder, block, before="", **options):
        return self.check(block, run("bash", "-ec", f"{before}\n{block.commands}", cwd=folder, **options))

    def finish(self):
        assert self.differences == [], f"the manual shows lines that the commands do not print: {self.differences}"


def with_docker_in(cluster):
    """A shell function with which `docker run` joins the cluster's network, and ends with the test."""
    options = " ".join([f"--network={cluster.name}", f"--label=fluxpg-test={cluster.name}", *cluster.args])
    return f'docker() {{ command docker "$1" {options} "${{@:2}}"; }}'
