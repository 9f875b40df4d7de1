"""What a run prints at its end, and the files that it leaves."""
import collections
import dataclasses
import json
import pathlib
import re
import xml.etree.ElementTree as ElementTree

from runner.catalogue import TIERS, Test
from runner.process import Result

LAST_LINES = 25
TIMES = pathlib.Path("build/times.json")


@dataclasses.dataclass
class Report:
    steps: dict[str, float] = dataclasses.field(default_factory=dict)  # the seconds of the preparations, and of each lane
    results: dict[Test, Result] = dataclasses.field(default_factory=dict)
    remembered: list[Test] = dataclasses.field(default_factory=list)  # not run, but they have passed on the present code
    unproven: list[Test] = dataclasses.field(default_factory=list)  # neither run nor remembered
    faults: dict[str, str] = dataclasses.field(default_factory=dict)  # of the run itself, by name; each counts as a failed test
    busy_share: float = 0

    def _of_tier(self, tier: str) -> list[Result]:
        return [result for result in self.results.values() if result.test.tier == tier and result.outcome != "stopped"]

    def failures(self) -> dict[str, str]:
        return {result.test.id: result.output for result in self.results.values() if result.outcome == "failed"} | self.faults

    def write_files(self, seconds: float) -> None:
        for tier in TIERS:
            if results := self._of_tier(tier):
                ElementTree.ElementTree(_junit(tier, results)).write(f"build/junit-{tier}.xml", encoding="utf-8")
        tests = {result.test.id: round(result.seconds, 2) for result in self.results.values()}
        TIMES.write_text(json.dumps({"seconds": seconds, "busy_share": self.busy_share, "steps": self.steps, "tests": tests}, indent=0))

    def print(self, seconds: float) -> None:
        print(f"== results after {seconds:.0f} s")
        for tier in TIERS:
            results = self._of_tier(tier)
            parts = [_counted([result.outcome for result in results])] if results else []
            for tests, words in ((self.remembered, "remembered"), (self.unproven, "not run")):
                if count := sum(test.tier == tier for test in tests):
                    parts.append(f"{count} {words}")
            if parts:
                print(f"{tier}: {'; '.join(parts)}")
        for name, output in self.failures().items():
            print(f"---- {name}", *(line[:400] for line in output.strip().splitlines()[-LAST_LINES:]), sep="\n")
        for name in self.failures():
            print(f"FAILED: {name}")
        if self.remembered:
            print(f"Remembered, and not run: {len(self.remembered)}. These tests have passed on the present code of their subjects.")
        if self.unproven:
            print(f"Neither run nor remembered: {len(self.unproven)}. `tests/run due` lists these tests.")
        print(_counted([result.outcome for result in self.results.values()] + ["failed"] * len(self.faults)))


def _counted(outcomes: list[str]) -> str:
    counts = collections.Counter(outcomes)
    return ", ".join(f"{counts[outcome]} {outcome}" for outcome in ("passed", "failed", "skipped"))


def _junit(tier: str, results: list[Result]) -> ElementTree.Element:
    counts = collections.Counter(result.outcome for result in results)
    suite = ElementTree.Element("testsuite", name=tier, tests=str(len(results)), failures=str(counts["failed"]),
                                skipped=str(counts["skipped"]))
    for result in results:
        case = ElementTree.SubElement(suite, "testcase", classname=tier, name=result.test.name, time=f"{result.seconds:.2f}")
        if result.outcome != "passed":
            ElementTree.SubElement(case, "failure" if result.outcome == "failed" else "skipped")
        # XML cannot hold control characters or half of a surrogate pair.
        ElementTree.SubElement(case, "system-out").text = re.sub("[\0-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff]", "?", result.output)
    return suite
