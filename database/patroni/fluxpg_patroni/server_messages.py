"""Copies the messages of Patroni and its tools into the file by which fluxpgd judges a database.

A log is no evidence, because clients can put text into it. See database/extension/process_log.c.
"""
import contextlib
import json
import logging
import os
import re
import sys
import tempfile
from collections.abc import Callable
from typing import Any

from fluxpg.contract import SERVER_MESSAGES

LARGEST = 1 << 20
TOOL_ERROR = re.compile(r"^(pg_\w+): error: (.*)", re.MULTILINE)


def _append(process: str, severity: str, message: str) -> None:
    line = json.dumps({"process": process, "severity": severity, "message": message[:1000]}) + "\n"
    flags = os.O_WRONLY | os.O_APPEND | os.O_CREAT
    with contextlib.suppress(OSError), open(os.open(SERVER_MESSAGES, flags, 0o600), "ab", buffering=0) as file:
        if file.seek(0, os.SEEK_END) > LARGEST:
            file.truncate(0)
        file.write(line.encode())


def tell_of_cancel(sentence: str) -> None:
    """For the journal. The sentence continues the node's name."""
    _append("cancel", "WARNING", sentence)


def _quote_tool(output: str) -> None:
    for tool, message in TOOL_ERROR.findall(output):
        _append(tool, "error", message)


class _Witness(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        if record.name == "patroni.api":  # it quotes requests
            return
        with contextlib.suppress(TypeError, ValueError):  # Patroni's own handler reports a wrong format
            message = record.getMessage()
            if message.startswith(" stderr="):  # of pg_rewind
                _quote_tool(message.removeprefix(" stderr="))
            else:
                _append("patroni", record.levelname, message.partition("\n")[0])


_WITNESS = _Witness(logging.INFO)


def begin() -> None:
    logging.getLogger("patroni").addHandler(_WITNESS)


def call(cancellable: Any, command: list[str], env: dict[str, str], read_errors: Callable[[str], None] | None = None) -> Any:
    """Runs a tool, and returns its exit code. A pipe would stay open as long as one of its children lives."""
    with tempfile.NamedTemporaryFile("r", errors="replace", dir="/dev/shm") as errors:
        try:
            return cancellable.call(["/bin/sh", "-c", 'exec "$@" 2> "$0"', errors.name, *command], env=env)
        finally:
            output = errors.read(1 << 16)
            sys.stderr.write(output)
            _quote_tool(output)
            if read_errors:
                read_errors(output)
