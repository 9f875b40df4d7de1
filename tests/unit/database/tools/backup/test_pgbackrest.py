"""pgBackRest's errors get the right sentence."""
import pytest

from fluxpg.backup import pgbackrest
from fluxpg.backup.errors import OTHER_DATABASE, Failed
from fluxpg.common.private_server import fatal


@pytest.mark.parametrize("said, is_other_database", [
    ("PostgreSQL version 17, system-id 71 do not match stanza version 17, system-id 72", True),
    ("backup and archive info files exist but do not match the database", True),
    ("host [ab] and configured fingerprint (repo-sftp-host-fingerprint) [cd] do not match", False),
    ("cert '/a' and key '/b' do not match", False)])
def test_only_another_database_is_called_one(said, is_other_database):
    assert str(pgbackrest.failure(f"ERROR: [028]: {said}")) == (OTHER_DATABASE if is_other_database else said)


@pytest.mark.parametrize("said, cure", [
    ("unable to verify certificate presented by 'store:443': [18] self-signed certificate", "BACKUP_STORAGE_CA_FILE"),
    ("unable to find hostname 'my.bucket.store' in certificate common name or subject alternative names", "BACKUP_S3_URI_STYLE=path")])
def test_certificate_is_no_wrong_key(said, cure):
    told = str(pgbackrest.failure(f"[CryptoError] unable to load info file:\nCryptoError: {said}\nHINT: none"))
    assert told.startswith(said + ". If") and cure in told


@pytest.mark.parametrize("script, told", [
    ("echo \"P00  ERROR: [032]: 'minio' is not allowed for 'repo1-type' option\n    HINT: allowed values are 's3'\"; exit 32",
     "BACKUP_TYPE is not allowed: 'minio' is not allowed (allowed values are 's3')"),
    ("echo \"ERROR: [032]: boolean option 'repo1-bundle' must be 'y' or 'n'\" >&2; exit 32",
     "BACKUP_BUNDLE is not allowed: it must be 'y' or 'n'"),
    ("echo 'the content of a file'; exit 41", "pgBackRest ended with exit code 41"),
    ("kill -KILL $$", "pgBackRest was ended by signal 9, perhaps for lack of memory")])
def test_each_failure_has_a_reason(monkeypatch, script, told):
    monkeypatch.setattr(pgbackrest, "COMMAND", ["sh", "-c", script])
    with pytest.raises(Failed) as failure:
        pgbackrest.run(pgbackrest.Stanza(""), "info")
    assert str(failure.value) == told


@pytest.mark.parametrize("log, told", [
    ("FATAL:  no room\nLOG:  shut down\n", "no room"), ("", "PostgreSQL ended with exit code 2"),
    ("LOG:  startup process (PID 9) was terminated by signal 11\nLOG:  shut down\n", "terminated by signal 11"),
    ("postgres: could not access the server configuration file\n", "after: postgres: could not access the server configuration file")])
def test_so_has_each_failure_of_postgres(log, told):
    assert fatal(log, 2).endswith(told)
