"""pgBackRest's errors get the right sentence."""
import pytest

from fluxpg.backup import pgbackrest
from fluxpg.backup.errors import OTHER_DATABASE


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
