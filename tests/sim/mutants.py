#!/usr/bin/env python3
"""Checks that some test needs each safety rule. usage: mutants.py [NAME...]

A mutant is fluxpg with one rule disabled (see `fluxpg-sim list-mutants`). For each mutant, the scenarios that name it
under `kills:`, or the unit test below, must fail. With the rule enabled, they must pass.
"""
import os
import pathlib
import re
import resource
import signal
import subprocess
import sys
import threading

BIN = pathlib.Path(os.environ.get("FLUXPG_BUILD", "build")) / "bin"
PROGRAM = BIN / "fluxpg-sim"
FILES = pathlib.Path(__file__).resolve().parents[2] / "simulation/scenario/files"
LIMIT = 60  # seconds of CPU time, so that a busy machine does not matter
SEEDS = "1-1000"  # some mutants do harm in one of a hundred seeds
PATIENCE = 600  # seconds, in case the program hangs

# Mutants that no simulated cluster detects reliably, for example because another rule also prevents the harm. Each
# one must fail this unit test, whose program must be able to disable a rule (tests/CMakeLists.txt).
CORE, GOSSIP, VERDICT, DISCOVERY = "supervisor_test", "gossip_core_test", "verdict_test", "discovery_test"
ROUTER, UPGRADE = "router_test", "upgrade_test"
UNIT_TESTS = {
    "one-voter-blames": (CORE, "EligibilityTest.OneOfTwoWitnessesIsNotEnough"),
    "cut-link-blames": (CORE, "EligibilityTest.CutLinksBlameNobody"),
    "standing-flaps": (CORE, "EligibilityTest.ClosedPortCostsRolesSlowly"),
    "believes-one-answer": (CORE, "EligibilityTest.OneBackendMakesNoSurplus"),
    "seat-goes-to-empty-node": (CORE, "Seats.SuccessorNeedsTheDatabase"),
    "steps-down-beside-dead-voter": (CORE, "Seats.NobodyStepsDownBesideADeadVoter"),
    "steps-down-beside-old-release": (CORE, "Seats.NothingMovesBesideAnOlderRelease"),
    "any-surplus-steps-down": (CORE, "Seats.NewestSurplusVoterGoesFirst"),
    "shrinks-without-operator": (CORE, "Seats.OperatorsNumberRemovesNoVoter"),
    "restart-clears-blame": (CORE, "EligibilityTest.RestartOfTheDaemonGivesNoNewTime"),
    "primary-steps-down": (CORE, "Seats.PrimaryHandsOverFirst"),
    "forgets-listed-node": (CORE, "DeparturesTest.ListedNodeKeepsItsKey"),
    "forgets-fence": (CORE, "DeparturesTest.KeyStaysWhileItsFenceIsNeeded"),
    "unfences-before-following": (CORE, "DeparturesTest.FenceEndsOnceThisNodeFollowsAnotherPrimary"),
    "ignores-expected-database": ("life_test", "Life.ExpectedDatabaseForbidsAnEmptyOne"),
    "upgrades-unasked-node": (UPGRADE, "Upgrade.WaitsForTheLastVariable"),
    "upgrades-old-image": (UPGRADE, "Upgrade.WaitsForTheLastImage"),
    "upgrades-at-once": (UPGRADE, "Upgrade.WaitsOutTheSecondRestart"),
    "upgrades-without-listed": (UPGRADE, "Upgrade.WaitsForAListedNode"),
    "ignores-rehearsal": (UPGRADE, "Upgrade.FailedRehearsalStopsNothing"),
    "repeats-upgrade": (UPGRADE, "Upgrade.FailedStepIsRepeatedOnlyForAPerson"),
    "stops-unnoted": (UPGRADE, "Upgrade.NeedsTheNoteOnEachVolume"),
    "upgrade-is-sickness": (UPGRADE, "Upgrade.SlowStopIsNoSickness"),
    "waits-for-hung-step": (UPGRADE, "Upgrade.HungStepEnds"),
    "opens-with-one-copy": (UPGRADE, "Upgrade.TakesOneAttempt"),
    "second-lacks-wal": (UPGRADE, "Upgrade.StandbyThatMissedCommitsIsNotEnough"),
    "decides-after-failover": (UPGRADE, "Upgrade.LateDecisionLosesAgainstAFailover"),
    "keeps-old-voters": (UPGRADE, "Upgrade.SecondCopyLeadsIfThePrimaryIsLost"),
    "switches-undecided": (UPGRADE, "Upgrade.TakesOneAttempt"),
    "discards-before-void": (UPGRADE, "Upgrade.LateDecisionLosesAgainstADiscard"),
    "starts-during-upgrade": (UPGRADE, "Upgrade.TakesOneAttempt"),
    "retires-without-primary": (UPGRADE, "Upgrade.OldDataStaysUntilItCanClone"),
    "sees-two-databases": (UPGRADE, "Upgrade.BootstrapKeepsTheNewVersionBesideOldData"),
    "retires-newer-data": (UPGRADE, "Upgrade.OldDataThatWentOnIsNotReplaced"),
    "deletes-old-version-early": (UPGRADE, "Upgrade.OldVersionStaysAWeekIfThereIsRoom"),
    "reads-without-lease": (ROUTER, "Leases.NoReadIsLocalAfterTheEnd"),
    "lease-from-answer": (ROUTER, "Leases.CountFromTheQuestion"),
    "ignores-lease-position": (ROUTER, "Leases.StandbyMustReachTheirPosition"),
    "forgets-shown-commits": (ROUTER, "Leases.StandbyMustReachWhatThePrimaryHasShown"),
    "primary-is-not-told": (ROUTER, "Sessions.PrimaryLearnsWhatAnyLocalReadHasShown"),
    "reads-with-wrong-clock": (ROUTER, "Leases.AreNotUsedWithAWrongClock"),
    "read-overtakes": (ROUTER, "Sessions.NothingOvertakesATransactionOrAnAnswer"),
    "ignores-refusal": (ROUTER, "Sessions.RefusalCountsWithoutAnErrorAndIsRemembered"),
    "reads-for-any-client": (ROUTER, "Sessions.ReadAfterAMoveOrOfAPinnedClientStaysAtThePrimary"),
    "ignores-reload": (ROUTER, "Sessions.ReadAfterAReloadStaysAtThePrimary"),
    "primary-misses-state": (ROUTER, "Transactions.MoveWithTheRecordFromBeforeTheRefusedUnit"),
    "keeps-refused-state": (ROUTER, "LocalState.RefusedUnitIsUndone"),
    "moves-onto-old-state": (ROUTER, "LocalState.MoveBringsWhatThePrimaryHasMissed"),
    "loses-local-statement": (ROUTER, "LocalState.StatementWithoutRoomIsPreparedAtThePrimary"),
    "prepares-taken-name": (ROUTER, "LocalState.NamesNeedThePrimaryAfterAPartialMove"),
    "forgets-types": (ROUTER, "LocalState.UnnamedStatementKeepsItsTypes"),
    "shares-spent-standby": (ROUTER, "Logins.GetANewSessionAfterUnknownCode"),
    "cancel-ends-transaction": (ROUTER, "Transactions.FailAtThePrimaryAfterACancel"),
    "never-times-out": (ROUTER, "Transactions.MoveWhenTheyTimeOut"),
    "alters-beside-reader": (ROUTER, "Transactions.MoveAheadOfADefinition"),
    "discards-at-one-server": (ROUTER, "Caches.AreDiscardedAtBothServers"),
    "standby-keeps-caches": (ROUTER, "Caches.OfTheStandbyEndWithAMove"),
    "clock-lags-answers": (ROUTER, "Clocks.FollowEachAnswerOfThePrimary"),
    "tells-standing-late": (CORE, "PatroniStanding.ClosedPortsAreToldWhileEtcdAnswersNoRead"),
    "unreachable-leads-etcd": (CORE, "EtcdLeader.HandsOverWhileItIsUnreachable"),
    "restarts-electing-etcd": (CORE, "LeaderlessEtcd.StaysWithoutACut"),
    "founds-beside-etcd-data": (CORE, "MissingThirdNode.BlocksIfItIsUnlistedAndHasEtcdData"),
    "gives-up-as-founders-return": (CORE, "StartedPlan.ReturningFounderRestartsPatience"),
    "restarts-a-given-up-plan": (CORE, "AbandonedPlan.IsNeverPromisedOrStartedAgain"),
    "recovers-while-a-majority-lives": (CORE, "Recover.IsRefusedWithLeaderOrLiveMajority"),
    "victim-votes": (VERDICT, "Tally.MemberUnderBallotMayOnlyVeto"),
    "late-votes-count": (CORE, "BallotThroughEtcd.VoteReadAfterTimeLimitDoesNotCount"),
    "asks-by-etcd-at-once": (CORE, "BallotThroughEtcd.IsNotWrittenIfGossipDeliversVotes"),
    "opens-without-compare": (CORE, "ChangeExecutorTest.RecordChangedSinceBallotIsNotOverwritten"),
    "calls-without-reading-the-key": (CORE, "ChangeExecutorTest.LostRemoverKeyStopsOwnRemoval"),
    "calls-under-another-electorate": (CORE, "ChangeExecutorTest.AdditionalVoterStopsRemoval"),
    "victim-holds-the-key": (CORE, "RemoverLeaseTest.VictimOfOpenDecisionDoesNotClaimKey"),
    "promotes-without-life": (CORE, "Plan.PromotionNeedsLiveSyncedLearnerAndFreeSlot"),
    "strangers-data-may-join": (CORE, "Plan.JoinNeedsListedNodeWithoutDataAndLiveVoters"),
    "one-backend-unlists": (DISCOVERY, "Listing.NeedsTwoBackendsIfTwoAnswer"),
    "counts-for-itself": (CORE, "BootstrapTest.PlanThatCountsFewerNodesIsRefused"),
    "founders-alone-promise": (CORE, "BootstrapTest.StartNeedsPromisesOfAllNodesWithoutData"),
    "founds-over-unread-data": (CORE, "BootstrapOverData.CopyWithUnknownStateBlocks"),
    "promises-another-database": (CORE, "BootstrapOverData.PlanWithoutNewestCopyIsRefused"),
    "starts-over-changed-data": (CORE, "BootstrapOverData.PlanIsNotStartedIfOwnCopyChanged"),
    "founds-without-naming-the-database": (CORE, "BootstrapOverData.CommitWritesDatabaseIdForPatroni"),
    "promises-twice": (CORE, "BootstrapTest.OtherPlanNeedsHigherRound"),
    "promise-not-durable": (CORE, "BootstrapTest.PromiseIsSavedBeforeItIsSent"),
    "starts-over-a-started-plan": (CORE, "StartedPlan.IsNotAbandonedDuringFoundingPatience"),
    "founds-beside-a-cluster": (CORE, "BootstrapTest.DeadClusterMemberBlocks"),
    "obeys-another-cluster": (CORE, "EtcdView.AnswersOfOtherClusterAreIgnored"),
    "sets-aside-unasked": (CORE, "EtcdMemberTest.DataIsKeptWhileMemberIsListed"),
    "starts-at-once-on-old-data": (CORE, "EtcdMemberTest.ExistingDataWaitsForCheckOfDuplicateId"),
    "moved-volume-starts-early": (CORE, "RestartOfAllNodes.MovedVolumeWaitsInFull"),
    "starts-early-beside-running-nodes": (CORE, "RestartOfAllNodes.NodeBesideRunningOnesWaitsInFull"),
    "starts-early-without-a-list": (CORE, "RestartOfAllNodes.NodeWithoutAListWaitsInFull"),
    "leaves-too-few": (CORE, "LeaveChangeTest.TooFewRemainingEtcdsVoidLeave"),
    "old-vote-answers": (CORE, "LeaveChangeTest.OldVoteOfUnreachableVoterIsNoAnswer"),
    "last-look-asks-no-etcd": (CORE, "ChangeExecutorTest.AnswerOfVictimsEtcdStopsRemovalDespiteDeadDaemon"),
    "counts-from-its-own-isolation": (CORE, "PlannerInput.SilenceCountsOnlyWhileMajorityIsHeard"),
    "takes-its-seat-with-an-empty-disk": (CORE, "EtcdMemberTest.VoterWithoutDataDoesNotStart"),
    "believes-hearsay-of-life": (GOSSIP, "GossipNode.OnlyHigherIncarnationRevivesMember"),
    "forgets-its-incarnation": (CORE, "RestartedAgent.StartsAboveAllUsedIncarnations"),
    "leaves-unasked": (VERDICT, "Tally.LeaveNeedsConsentOfLeavingMember"),
    "copy-speaks-for-original": (CORE, "DuplicateNode.CopyWithoutEtcdIsNoSilenceOfOriginal"),
    "copy-starts-etcd": (CORE, "DuplicateNode.DoesNotStartEtcdNextToOriginal"),
    "recovers-without-app-name": (CORE, "Recover.NeedsAppName"),
    "recovers-an-older-copy": (CORE, "Recover.NeedsNodeWithNewestData"),
    "recovers-although-manual": (CORE, "Certainty.ManualRecoveryHoldsIt"),
    "recovers-while-paused": (CORE, "Certainty.PausesAndShadowModeHoldIt"),
    "recovers-after-silence": (CORE, "Certainty.NeedsWitness"),
    "timeout-is-an-end": (CORE, "WitnessTest.TimeoutIsNoEnd"),
    "witness-was-cut-off": (CORE, "WitnessTest.MustHaveBeenInTouch"),
    "witness-sleeps": (CORE, "WitnessTest.SuspensionUndoesIt"),
    "ended-for-ever": (CORE, "WitnessTest.LaterAnswerUndoesIt"),
    "recovers-without-data": (CORE, "Certainty.NeedsOwnDatabase"),
    "any-standby-recovers": (CORE, "Certainty.StandbyMustHaveConfirmedEveryCommit"),
    "two-survivors-recover": (CORE, "Certainty.SurvivingPrimaryComesFirst"),
    "recovers-from-old-keys": (CORE, "Certainty.NeedsNewestCopyOfEtcd"),
    "recovers-beside-a-cluster": (CORE, "Certainty.OtherClusterHoldsIt"),
    "silent-is-wiped": (CORE, "Certainty.LostAddressesMustAnswerEmpty"),
    "recovers-beside-a-silent-node": (CORE, "Certainty.SilentListedNodeHoldsIt"),
    "recovers-at-once": (CORE, "Certainty.WaitsForAbsenceWindow"),
    "recovers-by-an-old-list": (CORE, "Certainty.NeedsCurrentList"),
    "founds-over-a-missing-member": (CORE, "GoneMember.BlocksUntilUnlistedAndReplaced"),
    "obeys-any-recovery": (CORE, "RejoinTest.InvalidNoticeIsIgnored"),
    "fails-over-unasked": (CORE, "FailoverTest.PrimaryStaysWhileItsEtcdOrPatroniAnswers"),
    "promises-unfenced": (CORE, "FailoverTest.PromiseWaitsForEndOfWalReceiver"),
    "fails-over-without-promises": (CORE, "FiveNodes.AllMustPromiseIfOneConfirmsACommit"),
    "hands-over-blindly": (CORE, "FailoverTest.WithdrawnPromiseStopsFailover"),
    "leaves-sync-as-it-is": (CORE, "FailoverTest.DeadPrimaryIsReplacedOnceAllStandbysPromised"),
    "ends-fence-early": (CORE, "FailoverTest.FenceEndsWhenOldPrimaryIsStandby"),
    "forgets-its-fence": (CORE, "FailoverTest.FenceSurvivesRestart"),
    "leaves-out-too-many": (CORE, "FiveNodes.TwoPromisesOfFourAreTooFew"),
    "names-no-absent-node": (CORE, "SickPrimary.IsReplacedAndNamedAbsent"),
    "trusts-older-patroni": (CORE, "FiveNodes.OlderReleaseLeavesItToPatroni"),
    "goes-round-in-circles": (CORE, "SickPrimary.ThirdInARowWaits"),
    "believes-older-keys": (CORE, "SickPrimary.LaggingEtcdEndsNoFence"),
    "overwrites-patroni-edit": (CORE, "PatroniDefaultsTest.EditDuringUpdateIsKept"),
    "writes-settings-alone": (CORE, "PatroniDefaultsTest.SettingsWaitUntilAllLiveNodesHaveThem"),
    "repairs-without-majority": (CORE, "RepairTest.NeedsMajorityWithoutThisNode"),
    "repairs-without-primary": (CORE, "RepairTest.NeedsRunningPrimary"),
    "repairs-from-any-primary": (CORE, "RepairTest.NeedsPrimaryThatSyncNames"),
    "repairs-the-leader": (CORE, "RepairTest.LeaderKeepsItsDatabase"),
    "repairs-what-works": (CORE, "RepairTest.ProgramThatWorksKeepsItsData"),
    "repairs-another-database": (CORE, "RepairTest.OtherDatabaseIsKept"),
    "repairs-while-leaving": (CORE, "RepairTest.LeavingNodeIsLeftAlone"),
    "repairs-without-rest": (CORE, "RepairTest.WaitsLongerAfterEachRepair"),
    "repairs-in-shadow-mode": (CORE, "RepairTest.NewMembershipNeedsEvictions"),
    "deletes-own-commits": (CORE, "RepairTest.OwnCommitsAreKeptForGood"),
    "takes-no-turn": (CORE, "PlannedWork.WaitsForTheTurn"),
    "works-on-old-keys": (CORE, "PlannedWork.NewLeaderStopsTheMove"),
    "works-after-a-sleep": (CORE, "PlannedWork.SleepStopsTheMove"),
    "awaits-no-return": (CORE, "PlannedWork.KeepsTheTurnUntilTheOldPrimaryIsBack"),
    "forgets-its-turn": (CORE, "PlannedWork.TurnOutlastsTheDaemon"),
    "works-in-a-pause": (CORE, "PlannedWork.BothPausesHoldIt"),
    "ignores-older-work": (CORE, "PlannedWork.WaitsForUpdateOfTooOldNode"),
    "restarts-beside-a-late-node": (CORE, "PlannedWork.RestartWaitsForEveryNode"),
    "hands-over-to-anybody": (CORE, "PlannedWork.FullPrimaryNeedsASuccessorWithRoom"),
    "restart-is-sickness": (CORE, "Diagnosis.PlannedRestartIsNoSickness"),
    "spreads-a-bad-setting": (CORE, "PlannedWork.RefusedSettingsAreTriedOnNoOtherNode"),
    "moves-for-a-part": (CORE, "PrimarysPlace.GainMustBeHalf"),
    "moves-for-a-millisecond": (CORE, "PrimarysPlace.GainMustBeTenMilliseconds"),
    "moves-for-a-trickle": (CORE, "PrimarysPlace.TrickleMovesNothing"),
    "ignores-unknown-clients": (CORE, "PrimarysPlace.ManyClientsOfUnknownOriginMoveNothing"),
    "commits-are-free": (CORE, "PrimarysPlace.CommitsWouldWaitForADistantStandby"),
    "believes-old-counts": (CORE, "PrimarysPlace.OldCountsMoveNothing"),
    "believes-a-spike": (CORE, "PrimarysPlace.LateAnswersAreNoDistance"),
    "moves-across-a-cut": (CORE, "PrimarysPlace.CutLinkMovesNothing"),
    "moves-beside-older-node": (CORE, "PrimarysPlace.WaitsForUpdateOfOlderNode"),
    "moves-without-agreement": (CORE, "PrimarysPlace.AllNodesMustHaveOneSetting"),
    "moves-in-older-cluster": (CORE, "PrimarysPlace.OlderClusterGetsASuggestion"),
    "moves-beside-a-late-node": (CORE, "PrimarysPlace.WaitsForEveryNode"),
    "moves-despite-local-transactions": (CORE, "PrimarysPlace.LongLocalTransactionHoldsTheMoveUp"),
    "moves-on-an-old-look": (CORE, "PrimarysPlace.ObstaclesMustBeFresh"),
    "moves-without-rest": (CORE, "PrimarysPlace.RestOutlastsTheDaemon"),
    "moves-in-a-new-rest": (CORE, "PrimarysPlace.RestThatHasJustBegunStopsTheMove"),
    "counts-across-a-reset": (CORE, "TrafficMeterTest.CountersThatBeginAgainAreNoTraffic"),
    "sets-aside-first": (CORE, "FirstAidTest.ClearsThenRestartsThenSetsAside"),
    "repeats-first-aid": (CORE, "FirstAidTest.AsksForAnOperatorAndNeedsNoMajority"),
    "aids-a-working-primary": (CORE, "FirstAidTest.PrimaryThatAnswersIsLeftAlone"),
    "aids-in-a-pause": (CORE, "FirstAidTest.PatronisPauseHoldsIt"),
    "aids-at-once": (CORE, "FirstAidTest.FrozenStandbyContinuesThenRestartsInItsTurn"),
    "blames-patroni-for-etcd": (CORE, "FirstAidTest.SilentPatroniIsKilledOnlyBesideAWorkingEtcd"),
    "repeats-a-repair": (CORE, "RepairTest.CopyThatNeverWorkedIsNotReplaced"),
    "clones-unverified": (CORE, "PlannedWork.DamagedStandbyNeedsAVerifiedPrimaryAndAnotherStandby"),
    "hands-over-to-damage": (CORE, "PlannedWork.DamagedPrimaryNeedsASuccessorVerifiedSince"),
    "dumps-fill-disk": (CORE, "NightlyDumps.OlderOnesGoBeforeAnythingElseGivesWay"),
    "deletes-last-dump": (CORE, "NightlyDumps.NewestStaysUntilTheNextIsWhole"),
    "deletes-dumps-blindly": (CORE, "NightlyDumps.StayOnADiskThatCannotBeMeasured"),
    "trusts-dump-dates": (CORE, "NightlyDumps.GoOnAfterAClockWasAhead"),
    "clone-expires-dumps": (CORE, "NightlyDumps.ExpireAfterAWeekWhenOffButNotDuringAClone"),
    "primary-dumps": (CORE, "NightlyDumps.OneStandbyMakesThemAndAllKeepAWeek"),
    "primary-lacks-dumps": (CORE, "NightlyDumps.LargeClusterKeepsSixCopies"),
    "expires-beside-one-copy": (CORE, "NightlyDumps.StayOnANodeThatCannotCopyNewerOnes"),
    "bad-dumps-displace": (CORE, "NightlyDumps.BadOnesDisplaceNoGoodOne"),
    "trusts-old-checksums": (CORE, "NightlyDumps.DamagedCopyIsFoundAndReplaced"),
    "gives-up-way-back-in-vain": (CORE, "WaysBack.StayUnlessThatKeepsWritesGoing"),
    "way-back-goes-first": (CORE, "WaysBack.OutlastWhatYields"),
    "all-give-up-way-back": (CORE, "WaysBack.GoAtAnotherMarkOnEachNode"),
    "way-back-goes-at-once": (CORE, "WaysBack.OutlastAWrongMeasurement"),
    "old-version-goes-alone": (CORE, "WaysBack.OldVersionWaitsForTheNewOne"),
    "discards-archive-in-vain": (CORE, "RoomKeeperTest.ArchiveKeepsWalIfWritesStayRefused"),
    "rations-older-reader": ("health_test", "ManyBulletins.OlderNodeGetsTheFullRate"),
    "tells-news-once": ("health_test", "ManyBulletins.LostNewsIsRepeatedSoon"),
    "trusts-dead-author": ("health_test", "ManyBulletins.GraceEndsWithTheAuthorOrItsLink"),
    "delays-end-of-wal": ("health_test", "ThreeNodes.PositionIsNewsOnlyWithoutAStream"),
    "hoards-wal": (CORE, "Budget.HoldingsGiveWayBeforeWritesDo"),
    "refuses-for-a-standby": (CORE, "Budget.FullStandbyStopsWritesOnlyWithoutMargin"),
    "unknown-device-hangs": (CORE, "Diagnosis.DeviceWithoutCountersMayBeBusy"),
    "shares-a-name": (CORE, "OwnName.PatroniWaitsForTheKeyOfItsOldAddress"),
    "keeps-a-taken-name": (CORE, "OwnName.NewNodeYieldsToTheOneThatMoved"),
    "empty-node-keeps-name": (CORE, "OwnName.NodeThatWaitsForItsCloneYields"),
    "believes-errors-alone": (CORE, "RepairTest.ErrorsAloneProveNothing"),
    "repairs-what-advances": (CORE, "LadderTest.ProgressOfAnyKindNeedsNoRemedy"),
    "repairs-a-held-replay": (CORE, "LadderTest.HeldReplayIsLeftAlone"),
    "repairs-for-the-machine": (CORE, "LadderTest.TroubleOfTheMachineStopsIt"),
    "kills-for-idle-process": (CORE, "FirstAidTest.StoppedProcessOfAWorkingStandbyOnlyContinues"),
    "kills-the-last-standby": (CORE, "FirstAidTest.LastStandbyThatConfirmsIsNotKilled"),
    "counts-old-restarts": (CORE, "PlannedWork.LaterPendingRestartTouchesOnlyItsNodes"),
    "restarts-for-module-again": (CORE, "PlannedWork.ServerWithoutModuleRestartsAloneAndOnce"),
    "hears-any-process": ("health_test", "Symptom.OnlyTheServersOwnProcessesAreHeard"),
    "discards-for-a-query": (CORE, "RoomKeeperTest.QueryEndsAndWalStays"),
    "discards-on-one-look": (CORE, "RoomKeeperTest.ArchiveLosesWalOnlyForAWrite"),
    "discards-moving-archive": (CORE, "RoomKeeperTest.SlowArchiveKeepsItsWal"),
    "discards-needed-wal": (CORE, "RoomKeeperTest.AbsentStandbyForWhichCommitsWaitKeepsItsWal"),
    "discards-in-vain": (CORE, "RoomKeeperTest.NothingGoesThatFreesNothing"),
    "checkpoints-on-demand": (CORE, "RoomKeeperTest.CheckpointsAreRationedUnlessCommitsNeedTheStandby"),
    "forgetful-node-takes-part": (CORE, "ForgetfulNode.StartsNoEtcd"),
    "full-disk-is-damage": ("health_test", "Symptom.TroubleOfTheMachineIsNoDamage"),
    "wrong-setting-is-damage": ("health_test", "Symptom.WrongSettingIsNoDamage"),
    "newer-format-is-damage": ("health_test", "DataDirectory.OtherVersionIsNoDamage"),
    "long-recovery-is-damage": ("health_test", "Evidence.RunningRecoveryIsNoDamage"),
    "one-error-is-damage": ("health_test", "Evidence.DamageMustReturnAndLast"),
    "repeats-setup-files": (CORE, "DatabaseSetupTest.FileStartedByOtherPrimaryIsNotRunAgain"),
    "setup-trusts-old-reads": (CORE, "DatabaseSetupTest.SlowEtcdRepeatsNoStep"),
    "setup-forgets-failed-file": (CORE, "DatabaseSetupTest.SecondFailureDoesNotReleaseFailedFile"),
    "unreadable-is-fresh": (CORE, "Announcement.UnreadableDataIsNotFresh"),
}


def kills():
    """Returns {mutant: scenario files that must detect it}."""
    found = {}
    for path in sorted(FILES.rglob("*.yaml")):
        said = re.search(r"^kills: *\[(.*)\]", path.read_text(), re.M)
        for name in said.group(1).split(",") if said else []:
            found.setdefault(name.strip(), []).append(path)
    return found


def limit_processor():
    resource.setrlimit(resource.RLIMIT_CPU, (LIMIT, LIMIT))


def first_violation(arguments):
    """Returns the first violation or None, and the CPU time."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    process = subprocess.Popen([PROGRAM, "run", "--jobs", "1", *arguments], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                               preexec_fn=limit_processor)
    timer = threading.Timer(PATIENCE, process.kill)
    timer.start()
    broken = next((line.strip() for line in process.stdout if re.match(r"seed \d+ at \d+ s: ", line)), None)
    if broken:
        process.kill()
    said = process.stderr.read()
    process.wait()
    timer.cancel()
    # A mutant that survives plays all seeds, or reaches the limit.
    expected = (0, 1, -signal.SIGXCPU, -signal.SIGKILL) if "--mutant" in arguments else (0,)
    if not broken and process.returncode not in expected:
        sys.exit(f"{' '.join(arguments)}: ended with {process.returncode}: {said[-500:]}")
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return broken, after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def die_in(name, scenario):
    """Why the scenario does not detect this mutant, or None if it does."""
    run = ["--scenario", str(scenario)]
    broken, seconds = first_violation(["--mutant", name, *run, "--seeds", SEEDS])
    print(f"{name:36} {seconds:5.1f} s  {scenario.stem}: {broken or 'SURVIVES'}"[:220].replace(str(FILES) + "/", ""), flush=True)
    if not broken:
        return f"{name} survives {scenario.name}"
    innocent, _ = first_violation([*run, "--seeds", re.match(r"seed (\d+)", broken).group(1)])
    return f"{name}: with the guard in place too: {innocent}" if innocent else None


def run_test(name, program, test):
    """Returns whether the test passed, and its output."""
    environment = {**os.environ, "FLUXPG_MUTANT": name} if name else {k: v for k, v in os.environ.items() if k != "FLUXPG_MUTANT"}
    done = subprocess.run([BIN / program, f"--gtest_filter={test}", "--gtest_color=no"], capture_output=True, text=True,
                          timeout=PATIENCE, env=environment)
    if f"[ RUN      ] {test}" not in done.stdout:
        sys.exit(f"{program}: there is no test {test}, or it did not start: {(done.stdout + done.stderr)[-500:]}")
    return done.returncode == 0 and "[  PASSED  ] 1 test." in done.stdout, done.stdout


def die_at(name, program, test):
    """Why the unit test does not detect this mutant, or None if it does."""
    passed, said = run_test(name, program, test)
    failure = re.search(r"(\S+):(\d+): Failure", said)
    where = f"{pathlib.Path(failure.group(1)).name}:{failure.group(2)} fails" if failure else "it crashes"
    print(f"{name:36}    unit  {test}: {'SURVIVES' if passed else where}", flush=True)
    if passed:
        return f"{name} survives {test}"
    return None if run_test(None, program, test)[0] else f"{name}: {test} fails with the guard in place too"


def main():
    listed = subprocess.run([PROGRAM, "list-mutants"], check=True, capture_output=True, text=True).stdout.splitlines()
    names = [line.split("\t")[0] for line in listed]
    scenarios = kills()
    bad = [f"a scenario kills '{name}', which is no mutant" for name in scenarios if name not in names]
    for name in sys.argv[1:] or names:
        if name not in scenarios and name not in UNIT_TESTS:
            bad.append(f"nothing kills {name}")
        bad += filter(None, (die_in(name, scenario) for scenario in scenarios.get(name, [])))
        if name in UNIT_TESTS:
            bad += filter(None, [die_at(name, *UNIT_TESTS[name])])
    bad += [f"a unit test kills '{name}', which is no mutant" for name in UNIT_TESTS if name not in names]
    if bad:
        print("\n".join(["FAILED:"] + bad))
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
