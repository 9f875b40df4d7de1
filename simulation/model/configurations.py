"""The configurations that check.py explores. Each has a name and definitions for the model's `#ifdef`s.

-DLIVE checks liveness instead of safety. `meanings` explains a violated property: it uses the first
entry whose word is in SPIN's message.
"""
import dataclasses


@dataclasses.dataclass(frozen=True)
class Model:
    quick: dict
    big: dict
    mutants: dict
    meanings: dict


EVICTION = Model(
    quick={
        "safe-n3": "-DN=3",
        "safe-n3-two-expiries": "-DN=3 -DEMAX=2",
        "safe-n3-join": "-DN=3 -DJOIN -DCUT=0",
        "safe-n3-no-key": "-DN=3 -DNOLOCK -DCUT=2",
        "safe-n4-no-expiry": "-DN=4 -DEMAX=0",
        "safe-n4-one-way-cut": "-DN=4 -DCRASH=0 -DBLIND=1",
        "safe-n5-blind-majority": "-DN=5 -DCRASH=0 -DCUT=0 -DBLIND=7 -DRELIABLE",
        "live-n3-no-expiry": "-DLIVE -DN=3 -DEMAX=0 -DRELIABLE",
        "live-n4-hung-voter": "-DLIVE -DN=4 -DCUT=0 -DHUNG=2 -DRELIABLE",
    },
    big={
        "safe-n3-two-cuts-two-expiries": "-DN=3 -DCUT=2 -DEMAX=2",
        "safe-n3-join-cut": "-DN=3 -DJOIN -DEMAX=0",
        "safe-n4": "-DN=4",
        "safe-n4-two-cuts": "-DN=4 -DCUT=2 -DEMAX=0",
        "safe-n4-no-key": "-DN=4 -DNOLOCK",
        "safe-n5-no-expiry": "-DN=5 -DEMAX=0",
        "safe-n5": "-DN=5",
        "live-n3": "-DLIVE -DN=3 -DRELIABLE",
        "live-n3-two-cuts": "-DLIVE -DN=3 -DCUT=2 -DEMAX=0 -DRELIABLE",
        "live-n3-no-key": "-DLIVE -DN=3 -DNOLOCK -DRELIABLE",
        "live-n4": "-DLIVE -DN=4 -DEMAX=0 -DRELIABLE",
    },
    mutants={
        "record-not-compared": "-DN=3 -DNOSEQ",
        "ballot-on-open-record": "-DN=3 -DNOOPEN",
        "void-at-once": "-DN=3 -DNODELAY",
        "void-never": "-DLIVE -DN=3 -DNOVOID -DRELIABLE",
        "not-read-back": "-DN=3 -DLATESEND",
        "list-not-compared": "-DN=3 -DJOIN -DEMAX=0 -DNOLIST",
        "nobody-looks-at-victim": "-DLIVE -DN=3 -DNOLIVES -DRELIABLE",
        "successor-refutes": "-DN=3 -DFRESHANY",
        "refutes-after-lost-key": "-DN=3 -DCRASH=0 -DEMAX=2 -DKEEPFRESH",
        "close-without-key": "-DN=3 -DCRASH=0 -DEMAX=2 -DCLOSEFREE",
        "nobody-resumes": "-DLIVE -DN=3 -DNORESUME -DRELIABLE",
        "vote-ignores-own-list": "-DN=4 -DCUT=2 -DNOOWNLIST",
        "one-vote-is-enough": "-DN=3 -DNOMAJ",
        "half-is-enough": "-DN=4 -DHALF",
        "veto-ignored": "-DN=5 -DCRASH=0 -DCUT=0 -DBLIND=7 -DRELIABLE -DNOVETO",
        "join-outside-record": "-DN=3 -DJOIN -DJOINFREE -DEMAX=0",
        "etcd-checks-nothing": "-DN=3 -DCUT=2 -DNOSTRICT",
    },
    meanings={
        "dv==v": "S3: no open decision with votes from a majority of the current voters",
        "napp": "S2: a majority of the remaining voters has not applied the previous change",
        "since": "S5: the member was up during the whole ballot",
        "d==1": "S1: two open decisions",
        "up&mem": "S4: the live voters are no majority",
        "acceptance": "liveness: a dead voter or an open decision stays for ever",
    },
)

FAILOVER = Model(
    quick={
        "safe-n3": "",
        "safe-n3-patroni-alone": "-DNO_VERDICT",
        "safe-n3-restarts-and-rewinds": "-DWAL -DCOMMITS=1 -DREIGNS=1 -DFIXED_LIST",
        "safe-n3-waits-for-standbys": "-DWAIT -DCOMMITS=1 -DREIGNS=1",
        "safe-n3-strict": "-DWAIT -DSTRICT -DCOMMITS=1 -DREIGNS=1",
        "safe-n3-hung-patroni": "-DHANGS -DCOMMITS=1 -DNO_VERDICT",
        "safe-n5-k1-fixed-list": "-DNS=4 -DCOMMITS=1 -DK=1 -DFIXED_LIST",
        "safe-n5-k2-fixed-list": "-DNS=4 -DCOMMITS=1 -DK=2 -DFIXED_LIST",
        "safe-n3-absent-no-rest": "-DABSENT -DHANGS -DCOMMITS=1 -DFIXED_LIST",
        "safe-n5-k2-absent-fixed-list": "-DNS=4 -DCOMMITS=1 -DK=2 -DREIGNS=1 -DABSENT -DFIXED_LIST",
        "safe-n5-k2-absent-vote-later": "-DNS=4 -DCOMMITS=1 -DK=2 -DREIGNS=1 -DABSENT -DHANGS -DFIXED_LIST -DNO_EXPIRY",
        "live-n3-absent-sick": "-DLIVE -DSICK -DABSENT -DCOMMITS=1 -DFIXED_LIST -DNO_EXPIRY",
        "live-n3-verdict-alone": "-DLIVE -DCOMMITS=1 -DNO_EXPIRY",
        "live-n3-dead-daemon": "-DLIVE -DCOMMITS=1 -DDEAF=1",
    },
    big={
        "safe-n3-three-reigns": "-DCOMMITS=3 -DREIGNS=3",
        "safe-n3-all-details": "-DWAL -DWAIT -DHANGS -DCOMMITS=1 -DREIGNS=1",
        "safe-n5-k1": "-DNS=4 -DCOMMITS=1 -DK=1 -DREIGNS=1",
        "safe-n5-k2": "-DNS=4 -DCOMMITS=1 -DK=2 -DREIGNS=1",
        "safe-n3-absent-no-rest-any-list": "-DABSENT -DHANGS -DCOMMITS=1",
        "safe-n5-k2-absent": "-DNS=4 -DCOMMITS=1 -DK=2 -DREIGNS=1 -DABSENT",
        "safe-n5-k1-two-reigns": "-DNS=4 -DCOMMITS=1 -DK=1",
    },
    mutants={
        "no-promise": "-DNO_PROMISE",
        "promise-before-fence": "-DPROMISE_FIRST",
        "majority-promises-n5-k1": "-DNS=4 -DCOMMITS=1 -DREIGNS=1 -DFIXED_LIST -DK=1 -DMAJORITY",
        "quorum-plus-1-promises-n5-k2": "-DNS=4 -DCOMMITS=1 -DREIGNS=1 -DFIXED_LIST -DK=2 -DQUORUM_PLUS_1",
        "promise-lands-late": "-DLATE_PROMISE",
        "restart-forgets-promise": "-DFORGETS",
        "fence-lifted-early": "-DEARLY_LIFT",
        "deletion-compares-nothing": "-DBLIND_DELETE",
        "sync-key-not-written": "-DSYNC_KEPT",
        "sync-key-written-first": "-DSYNC_FIRST",
        "no-pause-after-a-change": "-DNO_PAUSE",
        "lagging-standby-alone-on-list": "-DNO_VERDICT -DSTALE_LIST",
        "position-is-replayed-wal": "-DWAL -DCOMMITS=1 -DREIGNS=1 -DFIXED_LIST -DREPLAYED_POSITION",
        "position-is-unflushed-wal": "-DWAL -DCOMMITS=1 -DREIGNS=1 -DFIXED_LIST -DRECEIVED_POSITION",
        "votes-during-rewind": "-DWAL -DCOMMITS=1 -DREIGNS=1 -DFIXED_LIST -DREWINDING_VOTES",
        "goes-on-alone-at-once": "-DWAIT -DCOMMITS=1 -DREIGNS=1 -DNO_WAIT",
        "candidate-needs-no-votes": "-DCOMMITS=1 -DNAMED_CANDIDATE",
        "votes-while-following": "-DHANGS -DCOMMITS=1 -DFOLLOWER_VOTES",
        "wins-with-old-votes": "-DHANGS -DCOMMITS=1 -DOLD_VOTES",
        "too-many-absent": "-DABSENT -DCOMMITS=1 -DFIXED_LIST -DTOO_FEW",
        "absent-primary-takes-key": "-DLIVE -DSICK -DABSENT -DCOMMITS=0 -DFIXED_LIST -DNO_EXPIRY -DTAKES_BACK",
        "absent-primary-is-believed": "-DLIVE -DSICK -DABSENT -DCOMMITS=1 -DFIXED_LIST -DNO_EXPIRY -DSICK_VETO",
        "dead-daemon-and-no-expiry": "-DLIVE -DCOMMITS=1 -DDEAF=1 -DNO_EXPIRY",
    },
    meanings={
        "acked<=promoted": "an acknowledged commit is lost",
        "num>0": "a commit is acknowledged alone too early",
        "acceptance": "liveness: no new primary",
    },
)

TIMELINES = Model(
    quick={"safe-n3": ""},
    big={"safe-n3-five-reigns": "-DREIGNS=5"},
    mutants={"uses-a-timeline-twice": "-DNO_CLAIM", "longest-wal-wins": "-DLENGTH_ONLY"},
    meanings={"acked": "an acknowledged commit is lost"},
)

LEASES = Model(
    quick={
        "safe-renewals": "",
        "safe-restarts": "-DASYNC -DSTANDBY_RESTARTS -DPRIMARY_RESTARTS -DASKS=1",
        "safe-failover": "-DASYNC -DFAILOVER -DASKS=1",
        "safe-logins-restarts": "-DLOGINS -DASYNC -DSTANDBY_RESTARTS -DPRIMARY_RESTARTS -DASKS=1",
        "safe-logins-failover": "-DLOGINS -DFAILOVER -DASKS=1",
    },
    big={
        "safe-two-commits": "-DASYNC -DASKS=1 -DCOMMITS=2",
        "safe-renewals-restarts": "-DASYNC -DSTANDBY_RESTARTS -DPRIMARY_RESTARTS",
        "safe-renewals-failover": "-DASYNC -DFAILOVER",
        "safe-all-faults": "-DASYNC -DSTANDBY_RESTARTS -DPRIMARY_RESTARTS -DFAILOVER -DASKS=1 -DCOMMITS=2",
        "safe-no-own-flush": "-DASYNC -DNO_OWN_FLUSH",
        "safe-longer-lease": "-DASYNC -DLEASE=3",
    },
    mutants={
        "commit-does-not-wait": "-DASKS=1 -DNO_WAIT",
        "timed-from-the-answer": "-DASKS=1 -DTIMED_FROM_ANSWER",
        "position-before-listing": "-DASKS=1 -DPOSITION_FIRST",
        "number-after-position": "-DASKS=1 -DSTANDBY_RESTARTS -DNUMBER_LAST",
        "late-ask-shortens-lease": "-DSHORTENS",
        "renewals-lengthen-the-wait": "-DFOLLOWS_RENEWALS -DNO_OWN_FLUSH",
        "read-ignores-flushed": "-DASKS=1 -DIGNORES_FLUSHED",
        "read-ignores-position": "-DASKS=1 -DIGNORES_POSITION",
        "read-ignores-shown": "-DASKS=1 -DASYNC -DIGNORES_SHOWN",
        "read-ignores-number": "-DASKS=1 -DSTANDBY_RESTARTS -DIGNORES_NUMBER",
        "no-wait-after-start": "-DASKS=1 -DPRIMARY_RESTARTS -DNO_PAUSE_AT_START",
        "no-wait-after-promotion": "-DASKS=1 -DFAILOVER -DNO_PAUSE_AT_PROMOTION",
        "new-primary-waits-too-late": "-DASKS=1 -DFAILOVER -DPAUSE_WHEN_VISIBLE",
        "waits-before-announcing": "-DASKS=1 -DWAITS_BEFORE_ANNOUNCING",
        "primary-awaits-only-rows": "-DASKS=1 -DAWAITS_ONLY_ROWS",
        "lease-without-quorum": "-DASKS=1 -DFAILOVER -DNO_QUORUM",
        "primary-gives-up": "-DASKS=1 -DGIVES_UP",
        "shown-position-lags": "-DASKS=1 -DSHOWN_LAGS",
        "grant-does-not-flush": "-DASKS=1 -DASYNC -DNO_QUORUM -DNO_OWN_FLUSH -DGRANT_DOES_NOT_FLUSH",
        "role-commit-is-async": "-DASKS=1 -DLOGINS -DASYNC -DROLE_COMMIT_IS_ASYNC",
        "role-commit-not-flushed": "-DASKS=1 -DLOGINS -DASYNC -DROLE_COMMIT_NOT_FLUSHED",
        "role-commit-without-quorum": "-DASKS=1 -DLOGINS -DASYNC -DFAILOVER",
        "look-up-does-not-wait": "-DASKS=1 -DLOGINS -DLOOK_UP_DOES_NOT_WAIT",
        "check-does-not-wait": "-DASKS=1 -DLOGINS -DCHECK_DOES_NOT_WAIT",
        "standby-checks-once": "-DASKS=1 -DLOGINS -DSTANDBY_CHECKS_ONCE",
        "primary-checks-once": "-DASKS=1 -DLOGINS -DPRIMARY_CHECKS_ONCE",
        "look-up-not-shown": "-DASKS=1 -DLOGINS -DLOOK_UP_NOT_SHOWN",
    },
    meanings={
        "proved>=": "L6: a look-up finds the old secret",
        "proved!=": "L6: the old password still works",
        "proved==": "L7: the primary ends a client that has proved the new password",
        "acked": "L1: a local read misses an acknowledged commit",
        "promoted": "L3: the primary hides what a local read has shown",
        "seen": "L2: a local read misses what its client has seen",
        "waited": "L4: a commit waits longer than one lease",
        "announced": "L5: a commit waits while only its rows are visible",
    },
)

SESSIONS = Model(
    quick={
        "safe-handovers": "-DSTATEMENTS -DHANDOVERS",
        "safe-transactions": "-DTRANSACTIONS -DSTATEMENTS",
        "safe-savepoints": "-DTRANSACTIONS -DSAVEPOINTS -DLOCALS",
        "safe-reads": "-DTRANSACTIONS -DREADS",
    },
    big={"safe-all-state": "-DSTATEMENTS -DHANDOVERS -DTRANSACTIONS -DSAVEPOINTS -DLOCALS"},
    mutants={
        "no-standby-catch-up": "-DNO_STANDBY_CATCH_UP",
        "no-primary-catch-up": "-DNO_PRIMARY_CATCH_UP",
        "accepted-not-outdated": "-DACCEPTED_NOT_OUTDATED",
        "reported-not-outdated": "-DREPORTED_NOT_OUTDATED",
        "dropped-not-outdated": "-DDROPPED_NOT_OUTDATED",
        "handed-not-outdated": "-DHANDOVERS -DHANDED_NOT_OUTDATED",
        "new-standby-not-outdated": "-DNEW_STANDBY_NOT_OUTDATED",
        "keeps-reported": "-DKEEPS_REPORTED",
        "pool-not-told": "-DHANDOVERS -DPOOL_NOT_TOLD",
        "ignores-busy-primary": "-DIGNORES_BUSY_PRIMARY",
        "ignores-busy-standby": "-DIGNORES_BUSY_STANDBY",
        "adds-nothing": "-DHANDOVERS -DADDS_NOTHING",
        "adds-no-removals": "-DSTATEMENTS -DHANDOVERS -DADDS_NO_REMOVALS",
        "adds-old-clients-values": "-DHANDOVERS -DADDS_OLD_CLIENTS_VALUES",
        "record-lacks-start": "-DTRANSACTIONS -DUNRECORDED=START",
        "record-lacks-set-local": "-DTRANSACTIONS -DLOCALS -DUNRECORDED=LOCAL",
        "record-lacks-set": "-DTRANSACTIONS -DUNRECORDED=SETTING",
        "record-lacks-savepoints": "-DTRANSACTIONS -DSAVEPOINTS -DNO_SAVEPOINTS",
        "reports-before-rollback": "-DTRANSACTIONS -DREPORTS_BEFORE_ROLLBACK",
        "record-from-after": "-DTRANSACTIONS -DLOCALS -DRECORD_FROM_AFTER",
        "resumes-first": "-DTRANSACTIONS -DRESUMES_FIRST",
        "stays-open": "-DTRANSACTIONS -DSTAYS_OPEN",
        "moves-back": "-DTRANSACTIONS -DMOVES_BACK",
        "outlasts-failed-resume": "-DTRANSACTIONS -DOUTLASTS_FAILED_RESUME",
        "outlasts-lost-session": "-DTRANSACTIONS -DOUTLASTS_LOST_SESSION",
        "waits-only-at-begin": "-DTRANSACTIONS -DREADS -DWAITS_ONLY_AT_BEGIN",
        "move-does-not-wait": "-DTRANSACTIONS -DREADS -DMOVE_DOES_NOT_WAIT",
    },
    meanings={
        "single.values": "T1: the client's state is not that of one PostgreSQL",
        "single.depth": "T2: a statement runs outside its transaction or savepoint",
        "acked": "T3: a read misses an acknowledged commit",
        "seen": "T3: a read misses what its client has seen",
        "standby.depth": "T4: the standby keeps a transaction open between two units",
    },
)

UPGRADE = Model(
    quick={"safe": "-DCOMMITS=2"},
    big={"safe-four-commits": "-DCOMMITS=4"},
    mutants={
        "no-note": "-DWITHOUT=NOTE",
        "no-second-copy": "-DWITHOUT=SECOND_COPY",
        "second-lags": "-DWITHOUT=SECOND_IS_FURTHEST",
        "no-leader-compare": "-DWITHOUT=LEADER_COMPARE",
        "no-void": "-DWITHOUT=VOID",
        "no-hold": "-DWITHOUT=HOLD",
        "old-version-wins": "-DWITHOUT=SUCCESSOR_WINS",
    },
    meanings={
        "attempts": "U3: a failed attempt is repeated",
        "new_has_written": "U2: the old version commits after the new one",
        "acked": "U1: the cluster's database lacks an acknowledged commit",
    },
)

MODELS = {"eviction": EVICTION, "failover": FAILOVER, "timelines": TIMELINES, "leases": LEASES, "sessions": SESSIONS, "upgrade": UPGRADE}
