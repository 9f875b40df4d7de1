"""Runs pgBackRest, and turns its errors into one sentence."""
import json
import os
import re
import subprocess
from pathlib import Path
from typing import Any, NamedTuple

from ..common.child import ending
from . import origin
from .eras import MAIN
from .errors import OTHER_CHANGES, OTHER_DATABASE, Busy, Damaged, Failed, Unavailable, Undecodable
from .settings import AS_OF, CONF, KEY_FROM

COMMAND = ["pgbackrest", "--log-level-console=off"]
AFTER_CLIENTS = ["sh", "-c", 'chrt --idle --pid 0 $$ 2> /dev/null; exec "$@"', "sh"]  # as host.yield_to_clients
REFUSAL = "different checksum"
OPTION = r"(?:option (?='))?'repo1-([a-z0-9-]+)'(?: option)?"
# pgBackRest has already repeated such a request for some seconds, unless the answer was cut off. 501 is a refusal that lasts.
UNAVAILABLE = re.compile(r"""
    (\[|HTTP\ request\ failed\ with\ )(408|429|(?!501)5\d\d)\b | <Code>RequestTimeout<
  | unable\ to\ (get\ address\ for|connect\ to)\ '(?!dbname=) | \btimeout\ (after|\w+ing)\b
  | TLS\ (syscall\ )?error | unexpected\ (TLS\ eof|EOF\ reading\ HTTP|eof\ while\ reading\ line)
  | HTTP\ (version\ of\ )?response\ (status\ )?' | invalid\ xml   # not an answer of the repository
  | libssh2\ handshake\ failed | libssh2\ err(or|no)\ \[-(7|9|13|30|43)\]   # of the socket
  | Connection\ (reset|timed\ out) | Stale\ file\ handle | Transport\ endpoint""", re.X)
# By the number of the error, by its name, or by its text where `verify` logs neither.
DAMAGED = re.compile(r"""
    \[(025|026|029|055|075|095|099)\] | (Assert|Checksum|Crypto|FileMissing|Format)Error | HTTP\ request\ failed\ with\ 416
  | unexpected\ eof | expected\ EOF\ but | missing\ file | invalid\ (checksum|size) | cipher\ header | unable\ to\ flush | zst\ error
  | (file|manifest)\ missing""", re.X)


class Stanza(NamedTuple):
    """The part of a repository that has one database: see eras.py."""
    conf: str
    name: str = MAIN

    def command(self, log_level: str = "error") -> list[str]:
        repository = ["--repo=1"] * (self.conf == AS_OF)  # repo-target-time needs it, and no file can give it
        return [*COMMAND, f"--log-level-stderr={log_level}", f"--stanza={self.name}", f"--config={self.conf}", *repository]


def own_stanza() -> Stanza:
    """An upgrade changes it while the service runs, so ask again for each piece of work."""
    return Stanza(CONF, origin.stanza())


def variable(option: str) -> str:
    """The one that sets pgBackRest's option repo1-`option`."""
    return "BACKUP_" + option.upper().replace("-", "_")


def _wrong_key(conf: str) -> str:
    variable = "".join(re.findall(f"^{KEY_FROM}(.*)", Path(conf).read_text(), re.M)) or "BACKUP_CIPHER_PASS"
    cure = {"BACKUP_CIPHER_PASS": "Set it to the key of that time", "BACKUP_CIPHER_TYPE": "Remove it, and set the key of that time"}.get(
        variable, "Set it to its value of that time, or set BACKUP_CIPHER_PASS to the key of that time")
    return f"the repository was encrypted with another key than the one from {variable}. {cure}"


def failure(text: str, conf: str = CONF) -> Failed:
    # Refused certificates are a CryptoError, too.
    if refusal := re.search(r"unable to find hostname.*", text):
        return Failed(f"{refusal[0].rstrip()}. If the endpoint is right, BACKUP_S3_URI_STYLE=path keeps an S3 bucket out of that name")
    if refusal := re.search(r"unable to (verify certificate|set .* CA certificate).*", text):
        return Failed(f"{refusal[0].rstrip()}. If the repository has a private certificate authority, set BACKUP_STORAGE_CA_FILE")
    if url := re.search(r"invalid URL '(.*)'", text):  # pgBackRest does not name the option here
        for option in re.findall(rf"^repo1-([a-z0-9-]+)={re.escape(url[1])}$", Path(conf).read_text(), re.M):
            return Failed(f"{variable(option)} is not allowed: {url[1]!r} is no host, HOST:PORT or URL")
    # An error may list several attempts. If one of them has got no answer, the others prove nothing.
    if UNAVAILABLE.search(text):
        return Unavailable.because(sentence(text))
    if "CryptoError" in text or "[095]" in text or "outside of section" in text:
        return Undecodable(_wrong_key(conf))
    if "[13] Permission denied" in text:
        return Failed(f"{sentence(text)}. Let the user postgres, whose id is 999, read and write that folder")
    if REFUSAL in text:
        return Failed(OTHER_CHANGES)
    if re.search(r"(system-id \d+|exist but|info file|history lists) do not match", text):
        return Failed(OTHER_DATABASE)
    if "another pgBackRest process" in text:
        return Busy(sentence(text))
    return (Damaged if DAMAGED.search(text) else Failed)(sentence(text))


def _refused_value(text: str) -> str:
    """Empty unless the error is about an option that a variable sets."""
    if missing := re.search(r"command requires option: repo1-([a-z0-9-]+)", text):
        return f"{variable(missing[1])} is missing, and this kind of repository needs it"
    if not (error := re.search(rf"\[\w+\]:? (.*{OPTION}.*)", text)):
        return ""
    reason = re.sub(OPTION, "it", re.sub(rf" for {OPTION}", "", error[1])).removeprefix("boolean ")
    hint = re.search(r"HINT: (.*)", text)
    return f"{variable(error[2])} is not allowed: {reason}" + (f" ({hint[1].rstrip('.')})" if hint else "")


def sentence(text: str) -> str:
    if refusal := _refused_value(text):
        return refusal
    answer = re.search("<Message>(.*?)</Message>", text)  # of the repository
    error = re.search(r"(?:ERROR: )?\[\w+\]:? (.*)", text)
    return (error[1] if error else " ".join(text.split())).rstrip(":") + (f": {answer[1]}" if answer else "")


def complaint(code: int, errors: str, output: str = "") -> str:
    """What a failed run has said. Until pgBackRest has read its options, it writes errors to stdout, whatever the options ask for."""
    early = re.search(r"^(?:\S+ \S+ )?P\d+ +(ERROR: \[\d+\]: .*)", output, re.M | re.S)
    return errors.strip() or (early[1] if early else f"pgBackRest {ending(code)}")


def run(stanza: Stanza, *arguments: str, nice: bool = False, content: bytes = b"", env: dict[str, str] | None = None) -> bytes:
    command = stanza.command("warn" if "archive-get" in arguments else "error")  # that tells why it fails only in a warning
    done = subprocess.run([*(AFTER_CLIENTS if nice else []), *command, *arguments], input=content, capture_output=True,
                          env={**os.environ, **(env or {})})
    is_missing = "--ignore-missing" in arguments and done.returncode == 1 and not done.stderr
    if done.returncode != 0 and not is_missing:
        raise failure(complaint(done.returncode, done.stderr.decode(errors="replace"), done.stdout.decode(errors="replace")), stanza.conf)
    return done.stdout


def info(stanza: Stanza) -> Any:
    """What `pgbackrest info` says; None where there is no stanza yet."""
    # Errors quote what they cannot decrypt.
    said = json.loads(run(stanza, "info", "--output=json").decode(errors="replace"), strict=False)[0]
    if said["status"]["code"] == 99:
        raise failure(said["repo"][0]["status"]["message"], stanza.conf)
    return None if said["status"]["code"] in (1, 3) else said


def verify(stanza: Stanza, label: str) -> None:
    """Reads each file of the backup, and the WAL.

    pgBackRest exits with 0 whatever it finds, and takes a backup without a manifest for one that is being made. It calls a file invalid
    also if the repository has not delivered it, and tells the difference only in its log.
    """
    options = [f"--set={label}", "--output=text", "--verbose", "--protocol-timeout=86430"]
    done = subprocess.run([*stanza.command("detail"), "verify", *options], stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          errors="replace")
    all_valid = re.search(rf"backup: {label}, status: valid, total files checked: ([1-9]\d*), total valid files: \1$", done.stdout, re.M)
    if done.returncode == 0 and all_valid and not re.search("status: (error|invalid)", done.stdout):
        return
    log = done.stderr.partition("\n")[2]  # its first line repeats the options
    raise failure(complaint(done.returncode, log, done.stdout), stanza.conf)


def archive_path(said: Any) -> str:
    """Where the repository keeps WAL, from the answer of info()."""
    return f"archive/{said['name']}/{said['db'][-1]['version']}-{said['db'][-1]['id']}"


def major(said: Any) -> int:
    return int(said["db"][-1]["version"])
