"""Turns what went wrong into one sentence."""
import re


class Failed(Exception):
    """The text is for the operator, and has no password."""


def first_error(output: str) -> str:
    """Leaves out the statement and the row that PostgreSQL's tools print after an error, because they may hold secrets."""
    lines = [line for line in output.splitlines() if line.strip()] or ["it ended without a message"]
    for sign in ("ERROR:|FATAL:|PANIC:", "error:", ""):
        if found := [line for line in lines if re.search(sign, line)]:
            break
    return " ".join(found[0].split())[:400].rstrip(".")
