"""Only wrong bytes and missing files count against a backup."""
from types import SimpleNamespace

import pytest

from fluxpg.backup import feed, pgbackrest, recovery, restore_test
from fluxpg.backup.errors import BadBackup, Failed, Unavailable
from fluxpg.backup.settings import Settings
from mutation import mutated
from notation import backup, segments

NOT_DELIVERED = [
    "ERROR: [101]: raised from local-1 protocol: [429] Too Many Requests",
    "ERROR: [101]: [503] Slow Down\n [ServiceError] on 9 retries from 101-10004ms: [503] Slow Down",
    "ERROR: [039]: HTTP request failed with 429 (Too Many Requests):\n*** Path/Query ***:\nGET /backups/shop",
    "ERROR: [039]: HTTP request failed with 400 (Bad Request):\n<Error><Code>RequestTimeout</Code></Error>",
    "ERROR: [049]: unable to get address for 'store': [-3] Temporary failure in name resolution",
    "ERROR: [049]: unable to connect to 'store:443 (198.18.0.8)': [111] Connection refused",
    "ERROR: [049]: timeout connecting to 'store:443 (198.18.0.8)'",
    "ERROR: [042]: timeout after 10000ms waiting for read from 'store:443'",
    "ERROR: [042]: unexpected EOF reading HTTP content",
    "ERROR: [042]: unexpected eof while reading line",
    "ERROR: [039]: unexpected TLS eof",
    "ERROR: [100]: TLS syscall error: [104] Connection reset by peer",
    "ERROR: [101]: TLS error [1:167772454] unexpected eof while reading",
    "ERROR: [029]: HTTP version of response '<html>' must be HTTP/1.1 or HTTP/1.0",
    "ERROR: [042]: timeout reading '/home/saver/shop/backup/main/backup.info'",
    "ERROR: [041]: unable to open file '/backups/x' for read: [116] Stale file handle",
    # One attempt has seen damage, and the other one nothing.
    "ERROR: [095]: cipher header invalid\n [FileReadError] on retry at 15001ms: unexpected EOF reading HTTP content",
    "[FileOpenError] unable to load info file:\nCryptoError: unable to flush\nServiceError: [503] Slow Down"]
DAMAGED = [
    "ERROR: [026]: error restoring 'base/1/1': actual checksum '1' does not match expected checksum '2'",
    "ERROR: [055]: raised from local-1 protocol: unable to open missing file '/shop/backup/main/F/bundle/1' for read",
    "ERROR: [095]: raised from local-1 protocol: unable to flush",
    "ERROR: [029]: zst error: [-10] Unknown frame descriptor",
    "ERROR: [029]: unexpected eof in compressed data",
    "ERROR: [042]: unexpected eof",
    "ERROR: [039]: HTTP request failed with 416 (Requested Range Not Satisfiable)"]
NEITHER = [
    "ERROR: [039]: HTTP request failed with 403 (Forbidden)",
    "ERROR: [101]: [501] Not Implemented",
    "ERROR: [064]: unable to write 'base/1/1': [28] No space left on device",
    "ERROR: [041]: unable to open file '/backups/x' for read: [13] Permission denied",
    "ERROR: [125]: local-1 process terminated unexpectedly on signal 9",
    "ERROR: [056]: unable to connect to 'dbname='postgres' port=5432': connection failed",
    "ERROR: [101]: public key authentication failed: libssh2 error [-18]"]
WAY = SimpleNamespace(backup=backup("1:2"))


def blamed(said, module=recovery):
    return type(module._not_copied(WAY, said, "/dev/null"))


@pytest.mark.parametrize("errors, kind", [(NOT_DELIVERED, Unavailable), (DAMAGED, BadBackup), (NEITHER, Failed)])
def test_backup_is_bad_only_on_evidence(errors, kind):
    assert {said: blamed(said) for said in errors} == dict.fromkeys(errors, kind)


def test_each_guard_of_that_is_needed(monkeypatch):
    assert blamed(NEITHER[0], mutated(recovery, "if isinstance(error, Damaged):", "if True:")) == BadBackup
    monkeypatch.setattr(recovery, "pgbackrest", mutated(pgbackrest, "if UNAVAILABLE.search(text):", "if False:"))
    assert blamed(NOT_DELIVERED[-2]) == BadBackup


@pytest.mark.parametrize("said, kind", [("Unavailable\nit is busy", Unavailable), ("Undecodable\nit is damaged", Failed),
                                        ("Traceback (most recent call last):\nMemoryError", Failed)])
def test_segment_that_was_not_delivered_is_not_the_end(tmp_path, said, kind):
    """PostgreSQL reads the checkpoint's segment first, and then an earlier one."""
    planned = tuple(segments("1:2-4"))
    wal = feed.Feed(tmp_path, pgbackrest.Stanza(""), tmp_path, planned)
    (tmp_path / "asked").write_text(f"{planned[1]}\n{planned[0]}\n")
    (tmp_path / f"{planned[1]}.error").touch()
    wal.require_delivered()
    (tmp_path / f"{planned[0]}.error").write_text(said)
    with pytest.raises(Failed) as failure:
        wal.require_delivered()
    wal.close()
    assert type(failure.value) is kind
    assert ("move it out" in str(failure.value)) == (kind is Failed)


def recorded(module, monkeypatch, before):
    written = []
    monkeypatch.setattr(module, "read", lambda _: before)
    monkeypatch.setattr(module, "_write", lambda _, result: written.append(result))
    module.record(Settings("shop", ""), Unavailable("it is busy"))
    return written[0]


@pytest.mark.parametrize("before", [restore_test.Result(), restore_test.Result(5, 5, True), restore_test.Result(9, 5, True, "bad", 7)])
def test_busy_store_leaves_the_verdict_of_the_last_restore_test(monkeypatch, before):
    after = recorded(restore_test, monkeypatch, before)
    assert after == before._replace(at=after.at, put_off="it is busy")
    assert restore_test.is_due(after, {"newest": 1, "oldest": 1}, 86400, after.at + restore_test.AGAIN)
    careless = mutated(restore_test, "if isinstance(error, Unavailable):", "if False:")
    assert recorded(careless, monkeypatch, before).error == "it is busy"


def test_restore_test_that_is_put_off_is_a_warning():
    _, (problem,) = restore_test.lines(restore_test.Result(put_off="it is busy"), Settings("shop", ""), 0)
    assert problem.severity == "warning" and "put off for an hour, because it is busy" in problem.text
