"""Times, sizes and names for people."""
import time

LONGEST_QUOTATION = 600


def span(seconds: float) -> str:
    for size, unit in ((86400, "d"), (3600, "h"), (60, "min")):
        if seconds >= 2 * size:
            return f"{seconds // size:.0f} {unit}"
    return f"{max(seconds, 0):.0f} s"


def utc(seconds: float) -> str:
    return time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(seconds))


def printable(name: str) -> str:
    """A name of the user's must not control the terminal."""
    return "".join(letter if letter.isprintable() else "?" for letter in name)


def one_line(log: str) -> str:
    """The beginning of what a program has said, for a sentence of ours."""
    return printable(" ".join(log[:LONGEST_QUOTATION].split()))


def quoted(*names: str) -> str:
    """As a person would type a name in SQL: for sentences, options of pg_dump and search paths. Statements use Session.identifier."""
    return ".".join('"' + name.replace('"', '""') + '"' for name in names)


def some(names: list[str]) -> str:
    return ", ".join(map(printable, names[:8])) + (f" and {len(names) - 8} more" if names[8:] else "") or "none"


def amount(size: int) -> str:
    return f"{size / 1e9:.1f} GB" if size >= 1e9 else f"{size / 1e6:.1f} MB"


def counted(count: int, noun: str) -> str:
    return f"{count} {noun}" + "s" * (count != 1)
