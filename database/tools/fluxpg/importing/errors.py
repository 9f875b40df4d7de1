"""Turns what went wrong into one sentence."""
import re

# New nodes would restore the backups of this copy instead.
ANEW = "empty volumes (and another BACKUP_PATH, if there are backups)"


def first_error(output: str, most: int = 400) -> str:
    """Leaves out the statement and the row that PostgreSQL's tools print after an error, because they may hold secrets."""
    lines = [line for line in output.splitlines() if line.strip()] or ["it ended without a message"]
    for sign in ("ERROR:|FATAL:|PANIC:", "error:", ""):
        if found := [line for line in lines if re.search(sign, line)]:
            break
    return " ".join(found[0].split())[:most].rstrip(".")


def restore_error(output: str) -> str:
    """Also names the object, and the cure for a function that finds nothing without a search path."""
    of_object = re.search(r'^Command was: (?:CREATE|ALTER|REFRESH)((?: [A-Z]+)+ (?:"[^"]*"|[\w.])+)', output, re.M)
    function = re.search(r"(?:SQL|PL/pgSQL) function (\S+)", output)
    return (first_error(output).removeprefix("pg_restore: error: could not execute query: ") + (f", in{of_object[1]}" if of_object else "")
            + (f". In the source, run ALTER FUNCTION {function[1]} SET search_path = its schemas" if function and "not exist" in output
               else ""))


def megabytes(size: int) -> str:
    return f"{size // 1_000_000:,} MB"


def may_pass(error: str) -> bool:
    """Whether another attempt can succeed although nobody has changed anything."""
    words = re.sub(r'"[^"]*"|\w+\.\w+|\w*_\w*', "", error)  # without the names of the user's objects
    return bool(re.search(r"connection|SSL |timeout|timed out|deadlock|conflict with recovery|canceling statement|the database system is"
                          r"|have changed while|without a message", words))
