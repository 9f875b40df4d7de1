"""Times and forks in the output of PostgreSQL 17's pg_waldump, shown here from the column `lsn` on."""
from fluxpg.backup import records
from fluxpg.common.wal import Fork, parse_history

DUMP = """lsn: 0/04000028, prev 0/030211B0, desc: COMMIT 1970-01-01 00:00:01.000000 UTC
lsn: 0/040000A0, prev 0/04000028, desc: END_OF_RECOVERY tli 2; prev tli 1; time 1970-01-01 00:00:02.500000 UTC; wal_level replica
lsn: 0/040000D8, prev 0/040000A0, desc: COMMIT 1970-01-01 00:00:03.000000 UTC; inval msgs: catcache 80
lsn: 0/04000130, prev 0/040000D8, desc: CHECKPOINT_SHUTDOWN redo 0/4000130; tli 4; prev tli 2; fpw true
lsn: 0/040001A8, prev 0/04000130, desc: CHECKPOINT_SHUTDOWN redo 0/40001A8; tli 4; prev tli 4; fpw true
lsn: 0/04000220, prev 0/040001A8, desc: ABORT 1970-01-01 00:00:09.000000 UTC
"""


def test_each_timeline_of_a_segment_gets_its_own_times():
    assert records.parse(DUMP, 4) == ({2: (2.5, 3), 4: (9, 9)}, {2: Fork(1, 0x40000A0), 4: Fork(2, 0x4000130)})


def test_a_placeholder_is_no_history():
    assert parse_history(2, "# skipped\n") == {}
