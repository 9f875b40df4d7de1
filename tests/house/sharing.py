"""Checks how the parts of the product talk to each other: through contract.py and fields, and not through copies and sentences.

Each function gets the product's files as {path: text}, and yields (path, line, fault).
"""
import re

import plan

CONTRACT = "database/tools/fluxpg/contract.py"
PROBLEMS = "supervisor/core/interface/problem.hpp"
BUILT = ("supervisor/", "database/", "docker/image/")  # the other files describe the image from outside
COMMENT = re.compile(r"\s*(//|/\*|\* |#( |$)|--|;|\"\"\")")
TEXT = r'"(?:[^"\\]|\\.)*"'
QUOTED = TEXT + r"|'(?:[^'\\]|\\.)*'"
TEMPLATE = QUOTED + r"|`[^`]*`"
PATTERN = r"/(?:[^/\\ ]|\\.)(?:[^/\\]|\\.)*/"  # of JavaScript
FINDS = ("r?find|starts_with|ends_with|contains|mentions|opens_with|str(?:str|n?cmp)|startswith|endswith|r?partition|r?split|"
         "remove(?:pre|suf)fix|search|(?:full)?match|findall|compile|regex|includes|startsWith|endsWith|indexOf")
BEFORE_A_SEARCH = re.compile(rf"(\b({FINDS})\(([\w.>-]+, )?[{{(]?(\0, )*|[=!]==? |\bgrep( -\w+)* )[rfb]*$")
AFTER_A_SEARCH = re.compile(r" (not )?in \w| [=!]==? |\.(test|exec)\(")


def code_lines(files):
    for name, text in files.items():
        for number, line in enumerate(text.split("\n"), 1):
            if not COMMENT.match(line) and (not name.endswith(".patch") or line.startswith("+")):
                yield name, number, re.split(r"  (?://|#) ", line)[0]


def repeated_facts(files):
    """Paths, addresses and the names with a dot or a hyphen are distinct enough to be recognised."""
    facts = {}
    exec(files.get(CONTRACT, ""), facts)
    known = {value: name for name, value in facts.items() if name.isupper() and re.search(r"/|\w[.-]\w", str(value))}
    any_fact = re.compile(r"(?<![\w./-])(%s)(?![\w-])" % "|".join(map(re.escape, sorted(known, key=len, reverse=True))))
    for name, number, line in code_lines(files):
        if known and name.startswith(BUILT) and name != CONTRACT and (found := any_fact.search(line)):
            yield name, number, f"repeats {found[1]}; take {known[found[1]]} from contract.py"


def unknown_codes(files):
    """C++ checks its own when it compiles."""
    codes = set(re.findall(r'^    \{"([a-z-]+)",', files.get(PROBLEMS, ""), re.M))
    for name, number, line in code_lines(files):
        for listed in re.findall(r"\bCondition\((\"[^\"]*\")|\bproblemOf\(\w+, ('.*?')\)", line):
            for code in set(re.findall(r"[\w-]+", "".join(listed))) - codes:
                yield name, number, f"has the code {code}, which problem.hpp lacks"


def searched_sentences(files):
    """Words that follow each other are a sentence. Only the readers of other programs' output may look for one."""
    for name, number, line in code_lines(files):
        literal = TEXT if name.endswith((".cpp", ".hpp", ".c", ".h")) else f"{TEMPLATE}|{PATTERN}" if name.endswith(".js") else QUOTED
        for found in () if name in plan.READERS else re.finditer(literal, line):
            is_searched = BEFORE_A_SEARCH.search(re.sub(literal, "\0", line[:found.start()])) or AFTER_A_SEARCH.match(line, found.end())
            if is_searched and (words := re.search(r"(?<![\\\w])[A-Za-z]+(?: [a-z]{2,})+", found[0])):
                yield name, number, f'searches for "{words[0]}". Use a code or a field, unless plan.py names the program that says it'
