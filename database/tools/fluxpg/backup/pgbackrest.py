"""Runs pgBackRest, and turns its errors into one sentence."""
import json
import os
import re
import subprocess
from pathlib import Path
from typing import Any

from .errors import OTHER_CHANGES, OTHER_DATABASE, Busy, Failed, Undecodable
from .settings import CONF, KEY_FROM

COMMAND = ["pgbackrest", "--stanza=main", "--log-level-console=off", "--log-level-stderr=error"]
REFUSAL = "different checksum"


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
    if "CryptoError" in text or "[095]" in text or "outside of section" in text:
        return Undecodable(_wrong_key(conf))
    if REFUSAL in text:
        return Failed(OTHER_CHANGES)
    if re.search(r"(system-id \d+|exist but|info file|history lists) do not match", text):
        return Failed(OTHER_DATABASE)
    return (Busy if "another pgBackRest process" in text else Failed)(sentence(text))


def sentence(text: str) -> str:
    answer = re.search("<Message>(.*?)</Message>", text)  # of the store
    error = re.search(r"(?:ERROR: )?\[\w+\]:? (.*)", text)
    return (error[1] if error else " ".join(text.split()) or "no reason was given").rstrip(":") + (f": {answer[1]}" if answer else "")


def run(*arguments: str, conf: str = CONF, nice: bool = False, content: bytes = b"", env: dict[str, str] | None = None) -> bytes:
    done = subprocess.run([*["nice"] * nice, *COMMAND, f"--config={conf}", *arguments], input=content, capture_output=True,
                          env={**os.environ, **(env or {})})
    is_missing = "--ignore-missing" in arguments and done.returncode == 1 and not done.stderr
    if done.returncode != 0 and not is_missing:
        raise failure(done.stderr.decode(errors="replace"), conf)
    return done.stdout


def info(conf: str = CONF) -> Any:
    """What `pgbackrest info` says; None where there is no stanza yet."""
    # Errors quote what they cannot decrypt.
    said = json.loads(run("info", "--output=json", conf=conf).decode(errors="replace"), strict=False)[0]
    if said["status"]["code"] == 99:
        raise failure(said["repo"][0]["status"]["message"], conf)
    return None if said["status"]["code"] in (1, 3) else said


def archive_path(said: Any) -> str:
    """Where the store keeps WAL, from the answer of info()."""
    return f"archive/main/{said['db'][-1]['version']}-{said['db'][-1]['id']}"
