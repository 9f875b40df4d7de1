#!/usr/bin/env python3
"""Repository checks. Prints each fault as FILE:LINE: SENTENCE, and then exits with 1.

usage: house.py [--root DIR] [--build DIR] CHECK...
"""
import argparse
import collections
import graphlib
import pathlib
import re
import subprocess
import sys

import codes
import cpp
import listing
import plan
import sharing


def files(root, *suffixes):
    """Yields (path, text) of all files that are or can be committed. Without suffixes, of every type."""
    for name in listing.names(root):
        path = root / name
        if not suffixes or path.suffix in suffixes:
            try:
                yield name, path.read_text(encoding="utf-8")
            except UnicodeDecodeError:
                continue  # a binary file


def within(name, place):
    """True if the file belongs to the module. `place` may also be a file, with or without its suffix."""
    return name == place or name.startswith(place + "/") or name.rsplit(".", 1)[0] == place


def module_of(name):
    """The most specific module of the plan that has the file, or None."""
    return max((module for module in plan.ARROWS if within(name, module)), key=len, default=None)


def may_include(name, included):
    """Why the file must not include the other one, or None."""
    if name.startswith("tests/"):
        return None
    module, target = module_of(name), module_of(included)
    if module is None:
        return "has code, but belongs to no module in tests/house/plan.py"
    if included.startswith("tests/"):
        return "nothing may include tests/"
    if target in (module, "base"):
        return None
    if any(included == place or target == place for place in plan.ARROWS[module]):
        return None
    return f"{module} may not include {included}"


def arrows(root, _build):
    for name, text in files(root, ".hpp", ".cpp"):
        for line, included, quoted in cpp.includes(text):
            if not quoted:
                continue
            if not (root / included).is_file():
                yield name, line, f'"{included}" is not a path from the repository\'s root'
            elif why := may_include(name, included):
                yield name, line, why


def circles(root, _build):
    """Of the C files, each of which is one part with its header."""
    uses = collections.defaultdict(set)
    for name, text in files(root, ".c", ".h"):
        beside = {str(pathlib.Path(name).with_name(included)) for _, included, _ in cpp.includes(text) if "/" not in included}
        from_root = {included for _, included, _ in cpp.includes(text)}
        uses[name[:-2]] |= {other[:-2] for other in beside | from_root if (root / other).is_file()} - {name[:-2]}
    try:
        graphlib.TopologicalSorter(uses).prepare()
    except graphlib.CycleError as error:
        yield error.args[1][0] + ".c", 1, "these parts use each other in a circle: " + ", ".join(error.args[1][1:])


def lengths(root, _build):
    for name, text in files(root, ".hpp", ".cpp", ".c", ".h", ".py", ".cmake"):
        count = text.count("\n")
        has_short_lines = name.endswith((".hpp", ".cpp")) and not name.startswith("tests/")
        most = plan.MAX_CPP_FILE_LINES if has_short_lines else plan.MAX_FILE_LINES
        if count > most:
            yield name, count, f"has {count} lines, {most} are allowed"
        if name.endswith(".hpp"):
            lines = text.split("\n")
            if not re.match(r"(// .*\n)?// .*[.?!]\s", text):
                yield name, 1, "line 1 of a header begins with a // sentence saying what the file is for"
            if "#pragma once" not in lines:
                yield name, 1, "has no #pragma once"
        if name.endswith((".hpp", ".cpp")):
            yield from long_functions(name, text, plan.MAX_CPP_FUNCTION_LINES if has_short_lines else plan.MAX_FUNCTION_LINES)


def long_functions(name, text, most):
    try:
        for first, last in cpp.functions(text):
            if last - first + 1 > most:
                yield name, first, f"a function of {last - first + 1} lines, {most} are allowed"
    except ValueError as error:
        yield name, 1, f"cannot be measured: {error}"


def purity(root, _build):
    for name, text in files(root, ".hpp", ".cpp"):
        if name.startswith("tests/"):
            continue
        pure = any(within(name, place) for place in plan.PURE)
        for line, words in enumerate(cpp.code(text).split("\n"), 1):
            if pure and (ban := next((ban for ban in plan.PURE_BANS if re.search(ban, words)), None)):
                yield name, line, f"a pure module may not say {re.search(ban, words).group(0)}"
            if name.endswith(".hpp") and re.search(plan.HEAVY, words):
                yield name, line, "a header must not include a heavy library; use one .cpp file"
        if any(within(name, place) for place in plan.CORES):
            for line, included, quoted in cpp.includes(text):
                if not quoted and not re.fullmatch(r"[a-z_0-9]+|fluxpg/contract\.h", included):
                    yield name, line, f"<{included}> is not part of the standard library, but a core may include nothing else"


def long_lines(text):
    """Yields (line number, length) of all long lines. Tables, code blocks and link addresses don't count."""
    code = False
    for number, line in enumerate(text.split("\n"), 1):
        if line.startswith("```"):
            code = not code
        length = len(re.sub(r"\]\([^)]*\)|https?://\S+", "", line))
        if not code and not line.lstrip().startswith("|") and length > plan.MAX_PAGE_COLUMNS:
            yield number, length


def prose(text):
    """The page with its code blocks emptied. Line numbers stay the same."""
    return re.sub(r"^ *```.*?^ *```", lambda block: "\n" * block[0].count("\n"), text, flags=re.M | re.S)


def anchors(text):
    """The anchors that GitHub gives to the headings of a page. A repeated heading gets a number."""
    headings = re.findall(r"^#+ +(.*\S)", re.sub(r"\]\([^)]*\)", "", prose(text)), re.M)
    counts = collections.Counter(re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings)
    return {f"{name}-{index}" if index else name for name, count in counts.items() for index in range(count)}


def broken_links(path, text):
    """Yields (line number, sentence) for each link to a file or a heading that does not exist."""
    for number, line in enumerate(prose(text).split("\n"), 1):
        for link in re.findall(r"\]\(([^):]+)\)", line):
            file, _, anchor = link.partition("#")
            target = path.parent / file if file else path
            if not target.exists():
                yield number, f"links to {file}, which does not exist"
            elif anchor and target.suffix == ".md" and anchor not in anchors(target.read_text(encoding="utf-8")):
                yield number, f"links to {link}, but that page has no such heading"


def pages(root, _build):
    tree = list(files(root))
    names = ["/" + name for name, _ in tree]
    words = {word for name, text in tree if not name.endswith(".md") for word in re.findall(r"\w+", text)}
    for page, text in files(root, ".md"):
        for number, sentence in broken_links(root / page, text):
            yield page, number, sentence
        for number, line in enumerate(text.split("\n"), 1):
            for file in re.findall(r"`(?:\.\./)*([\w/.-]+\.(?:cpp|hpp|py|\*))`", line):
                if not any("/" + file.rstrip("*") in name for name in names):
                    yield page, number, f"names the file {file}, which does not exist"
            for word in re.findall(r"`(\w*[a-z]\w*)(?:\(\))?`", line):
                if word.removeprefix("fluxpg_").removesuffix("_total") not in words and word not in words:  # names of metrics
                    yield page, number, f"says {word}, which is nowhere in the code"
        for number, length in long_lines(text):
            yield page, number, f"has {length} characters, {plan.MAX_PAGE_COLUMNS} are allowed"


def messages(root, _build):
    """Checks that the code still has the messages in each table headed "`status` says". "…" stands for a name or a number."""
    said = re.sub(r'"\s*"', "", "".join(text for name, text in files(root, ".cpp", ".hpp", ".py") if not name.startswith("tests/")))
    for page, text in files(root, ".md"):
        quoted = False
        for number, line in enumerate(text.split("\n"), 1):
            quoted = quoted and line.startswith("|")
            for message in re.findall(r"`([^`]+)`", line.split("|")[1]) if quoted else []:
                if not all(part.strip() in said for part in message.split("…")):
                    yield page, number, f"explains a message that the code does not contain: {message}"
            quoted = quoted or line.startswith("| `status` says")


def problems(root, _build):
    yield from codes.faults(root)


def folders(root, _build):
    counts = collections.Counter(name.rpartition("/")[0] for name, _ in files(root))
    for folder, count in sorted(counts.items()):
        if count > plan.MAX_FILES:
            yield folder, 1, f"holds {count} files, {plan.MAX_FILES} are allowed"


def namespaces(root, _build):
    """Within fluxpg, a file opens the namespace of one of its folders. Others may be nested in that one."""
    for name, text in files(root, ".hpp", ".cpp"):
        allowed = {plan.NAMESPACES.get(folder, folder.replace("-", "_")) for folder in name.split("/")[:-1]}
        for line, words in enumerate(cpp.code(text).split("\n"), 1):
            opened = re.match(r"namespace fluxpg::(\w+)", words)
            if opened and not name.startswith("tests/") and opened[1] not in allowed | plan.FOREIGN_NAMESPACES.get(name, {"embedded"}):
                yield name, line, f"opens the namespace {opened[1]}, which is the name of none of its folders"


def product(root):
    """Simulator and harness are left out: a scenario says which sentence it expects."""
    return {name: text for name, text in files(root) if name.split("/")[0] in plan.PRODUCT and not name.endswith(".md")}


def contract(root, _build):
    yield from sharing.repeated_facts(product(root))
    yield from sharing.unknown_codes(product(root))


def sentences(root, _build):
    yield from sharing.searched_sentences(product(root))


def banned_symbols(place, library):
    undefined = subprocess.run(["nm", "-uC", library], capture_output=True, text=True, check=True).stdout
    for symbol in sorted(set(re.findall(r"^\s+[Uw] (.*)$", undefined, re.M))):
        if not symbol.startswith("fluxpg::") and re.search(plan.SYMBOL_BANS, symbol):
            yield place, 1, f"{library.name} calls {symbol}"


def symbols(root, build):
    sources = [name for name, _ in files(root, ".cpp")]
    # All of discovery is one library. Its other parts use no clock and no socket either.
    for module in sorted({re.sub(r"^discovery/.*", "discovery", place) for place in plan.PURE}):
        if not any(name.rsplit("/", 1)[0] == module for name in sources):
            continue
        libraries = sorted((build / module).glob("*.a")) if build else []
        if not libraries:
            yield module, 1, f"no static library in {build}/{module}: build it first"
        for library in libraries:
            yield from banned_symbols(module, library)
    for unit in plan.PURE_UNITS if build else []:  # in a release, they have the code of most of those libraries
        for library in build.glob(f"libfluxpg_{unit}.a"):
            yield from banned_symbols("base/cmake/units.cmake", library)


CHECKS = {check.__name__: check
          for check in (arrows, circles, lengths, purity, pages, messages, problems, folders, namespaces, contract, sentences,
                        symbols)}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--root", type=pathlib.Path, default=pathlib.Path(__file__).resolve().parents[2])
    parser.add_argument("--build", type=pathlib.Path)
    parser.add_argument("checks", nargs="+", choices=CHECKS)
    options = parser.parse_args()
    faults = [fault for check in options.checks for fault in CHECKS[check](options.root, options.build)]
    for name, line, sentence in faults:
        print(f"{name}:{line}: {sentence}")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
