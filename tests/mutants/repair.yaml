# Sickness and repair.

- name: repairs-without-majority
  what: sets data aside although no majority is healthy without it
  test: supervisor_test RepairTest.NeedsMajorityWithoutThisNode
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: '!(majority_is_healthy(now, observed, !membership) && view.keys_are_current(now))'
      becomes: false

- name: repairs-without-primary
  what: sets data aside although no primary runs
  test: supervisor_test RepairTest.NeedsRunningPrimary
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: if (`!source`)
      becomes: false

- name: repairs-from-any-primary
  what: sets data aside although the primary may lack commits
  test: supervisor_test RepairTest.NeedsPrimaryThatSyncNames
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: patroni.sync_primary != primary
      becomes: false

- name: repairs-twice-for-one-finding
  what: sets the new copy aside, too, if the probe has not looked at it yet
  test: supervisor_test RepairTest.OneFindingReplacesOneCopy
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: seen_.database.damage.clear();
      becomes: ";"

- name: repairs-the-leader
  what: sets aside the database of the node with the leader key
  test: supervisor_test RepairTest.LeaderKeepsItsDatabase
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: primary == observed.config.name
      becomes: false

- name: repairs-what-works
  what: sets data aside although its program works again
  test: supervisor_test RepairTest.ProgramThatWorksKeepsItsData
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: if (`seen_.database_works`)
      becomes: false
    - file: supervisor/core/postgres/repair/repair.cpp
      text: etcd_is_damaged = !`observed.view.own_answers(now)`
      becomes: false

- name: repairs-another-database
  what: sets aside a database of which the cluster has no copy
  test: supervisor_test RepairTest.OtherDatabaseIsKept
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: seen_.system_id != view.database()
      becomes: false

- name: repairs-in-shadow-mode
  what: gives up its membership although it is not evicted in shadow mode
  test: supervisor_test RepairTest.NewMembershipNeedsEvictions
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: observed.config.shadow
      becomes: false

- name: repairs-while-leaving
  what: sets data aside during a stop, a leave, a bootstrap or a recovery
  test: supervisor_test RepairTest.LeavingNodeIsLeftAlone
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: if (`busy`)
      becomes: false

- name: repairs-without-rest
  what: replaces its data again and again without waiting
  test: supervisor_test RepairTest.WaitsLongerAfterEachRepair
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: restarts(job)
      becomes: true

- name: deletes-own-commits
  what: deletes a database that may hold commits of its own, like any old copy
  test: supervisor_test RepairTest.OwnCommitsAreKeptForGood
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: '`observed.state.clones_postgres`});'
      becomes: false

- name: forgetful-node-takes-part
  what: starts etcd although its key or its state is damaged
  test: supervisor_test ForgetfulNode.StartsNoEtcd
  changes:
    - file: supervisor/core/agent/agent.cpp
      text: '!config_.damage.empty()'
      becomes: false

- name: full-disk-is-damage
  what: takes a lack of space, memory or permissions for damage
  test: health_test Symptom.TroubleOfTheMachineIsNoDamage
  changes:
    - file: supervisor/daemon/probes/diagnosis/symptom.cpp
      text: >-
        mentions(text, {"o space left on device", "isk quota exceeded", "ead-only file system", ":
        Permission denied", ": permission denied", "peration not permitted", "oo many open files",
        "out of memory", "annot allocate memory", "ddress already in use", "esource temporarily
        unavailable", "failed to create new OS thread", "file already locked"})
      becomes: false
    - file: supervisor/daemon/probes/diagnosis/symptom.cpp
      text: state.starts_with("53")
      becomes: false

- name: wrong-setting-is-damage
  what: takes a wrong setting for damage
  test: health_test Symptom.WrongSettingIsNoDamage
  changes:
    - file: supervisor/daemon/probes/diagnosis/symptom.cpp
      text: >-
        return `Cause::kSetting`; if (blames_host(message) || state.starts_with("53")) return
        Cause::kHost;
      becomes: Cause::kDamage

- name: newer-format-is-damage
  what: takes data of another version for damage
  test: health_test Symptom.OtherVersionIsNoDamage
  changes:
    - file: supervisor/daemon/probes/diagnosis/symptom.cpp
      text: mentions(text, {"downgrade", " version"})
      becomes: false

- name: other-major-is-damage
  what: takes a database of another major version for damaged
  test: health_test DataDirectoryTest.OtherVersionIsNoDamage
  changes:
    - file: supervisor/daemon/probes/diagnosis/data_directory.cpp
      text: Symptom{`Cause::kFormat`, "PG_VERSION says "
      becomes: Cause::kDamage

- name: failed-check-is-damage
  what: takes the control file for damaged if pg_controldata fails for any reason
  test: health_test DataDirectoryTest.FailureOfTheProgramIsNoDamage
  changes:
    - file: supervisor/daemon/probes/diagnosis/data_directory.cpp
      text: is_damaged_ = `is_short` ||
      becomes: '!done'

- name: unreadable-directory-is-empty
  what: takes a data directory that cannot be read for an empty one
  test: health_test Contents.UnreadableIsNeverAbsent
  changes:
    - file: supervisor/daemon/os/contents/contents.cpp
      before: return unexpected(error.path1()
      add: return Contents::kNothing;

- name: switch-is-unfinished
  what: does not notice that an upgrade exchanges the files of the database
  test: health_test Contents.FollowFromTheFiles
  changes:
    - file: supervisor/daemon/os/contents/contents.cpp
      text: has(FLUXPG_UPGRADE_SWITCHING)
      becomes: false

- name: parts-are-nothing
  what: takes a database without its control file for no data
  test: health_test Contents.FollowFromTheFiles
  changes:
    - file: supervisor/daemon/os/contents/contents.cpp
      text: std::ranges::any_of(kPartsOfDatabase, has)
      becomes: false

- name: waits-for-killed-child
  what: stands still until a program that it has killed has ended
  test: health_test ChildTest.ThatOutlivesItsKillHoldsNothingUp
  changes:
    - file: supervisor/daemon/os/child.cpp
      text: ::waitpid(pid, nullptr, `WNOHANG`)
      becomes: 0

- name: long-recovery-is-damage
  what: takes data for damaged while a recovery or a rewind runs
  test: health_test SymptomHistory.RunningRecoveryIsNoDamage
  changes:
    - file: supervisor/daemon/probes/diagnosis/symptom_history.cpp
      text: 'for (auto& [text, error] : errors_) error.overtaken = `true`;'
      becomes: false

- name: one-error-is-damage
  what: takes a single failed start for damage
  test: health_test SymptomHistory.DamageMustReturnAndLast
  changes:
    - file: supervisor/daemon/probes/diagnosis/symptom_history.cpp
      text: const bool unusable = error.cause == Cause::kDamage && !error.overtaken && `lasts`;
      becomes: true

- name: restart-is-sickness
  what: replaces a primary because its planned restart takes long
  test: supervisor_test Diagnosis.PlannedRestartIsNoSickness
  changes:
    - file: supervisor/core/postgres/health/diagnosis.cpp
      text: f.restart_is_planned
      becomes: false

- name: primary-waits-for-load
  what: gives a primary's programs cores of their own only after they may have starved
  test: supervisor_test OwnCoresTest.NewPrimaryGetsThemAfterTheFailover
  changes:
    - file: supervisor/core/postgres/health/own_cores.cpp
      text: no_standby_.length(now) >= kFailoverIsOver
      becomes: no_standby_.length(now) >= kFailoverIsOver && !sample

- name: counts-across-a-reset
  what: takes counters that have begun again for traffic
  test: supervisor_test TrafficMeterTest.CountersThatBeginAgainAreNoTraffic
  changes:
    - file: supervisor/core/postgres/health/traffic_meter.cpp
      text: run == run_ && std::ranges::all_of(counts_, has_grown)
      becomes: true

- name: sets-aside-first
  what: sets a database aside before it has cleared and restarted
  test: supervisor_test FirstAidTest.ClearsThenRestartsThenSetsAside
  changes:
    - file: supervisor/core/postgres/repair/ladder.cpp
      text: if (lowest_ == Rung::kRestart && `restart_may_help`)
      becomes: false
    - file: supervisor/core/postgres/repair/repair.cpp
      text: 'return `aid_is_left` ? "" : seen_.database.damage;'
      becomes: false

- name: repeats-first-aid
  what: restarts a node again and again, although that does not help
  test: supervisor_test FirstAidTest.AsksForAnOperatorAndNeedsNoMajority
  changes:
    - file: supervisor/core/postgres/repair/first_aid.cpp
      text: given > 1
      becomes: false

- name: aids-a-working-primary
  what: restarts a primary that answers, because of errors in its log
  test: supervisor_test FirstAidTest.PrimaryThatAnswersIsLeftAlone
  changes:
    - file: supervisor/core/postgres/repair/first_aid.cpp
      text: if (!signs.data.failure.empty() && signs.failure_is_seen && !`serves`)
      becomes: false

- name: aids-in-a-pause
  what: gives first aid while an operator has paused Patroni
  test: supervisor_test FirstAidTest.PatronisPauseHoldsIt
  changes:
    - file: supervisor/core/postgres/repair/first_aid.cpp
      text: observed.view.patroni_paused()
      becomes: false

- name: aids-at-once
  what: ends a stopped process or a silent Patroni without waiting
  test: supervisor_test FirstAidTest.FrozenStandbyContinuesThenRestartsInItsTurn
  changes:
    - file: supervisor/core/postgres/repair/first_aid.cpp
      text: kAidPatience / observed.config.rules.repair_speedup
      becomes: Duration{}

- name: blames-patroni-for-etcd
  what: kills a Patroni that is silent because etcd does not work
  test: supervisor_test FirstAidTest.SilentPatroniIsKilledOnlyBesideAWorkingEtcd
  changes:
    - file: supervisor/core/postgres/repair/first_aid.cpp
      text: signs.patroni_is_silent && `etcd_works`
      becomes: true

- name: repeats-a-repair
  what: sets data aside again, although the last new copy never worked
  test: supervisor_test RepairTest.CopyThatNeverWorkedIsNotReplaced
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      before: if (job == Job::kMembership) return seen_.membership.never_worked;
      add: return false;

- name: refuses-for-a-standby
  what: refuses writes for a full standby that can still receive
  test: supervisor_test Budget.FullStandbyStopsWritesOnlyWithoutMargin
  changes:
    - file: supervisor/core/view/cluster_view.cpp
      text: "!`each.second->has_margin`"
      becomes: false

- name: unknown-device-hangs
  what: takes a busy disk for hung, because it has no counters
  test: supervisor_test Diagnosis.DeviceWithoutCountersMayBeBusy
  changes:
    - file: supervisor/core/postgres/health/diagnosis.cpp
      text: '!f.device_counts'
      becomes: false

- name: believes-errors-alone
  what: restarts or replaces a database because of its errors, although it takes sessions
  test: supervisor_test RepairTest.ErrorsAloneProveNothing
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: if (`is_unusable`)
      becomes: true

- name: repairs-behind-a-cut
  what: repairs a standby that stands still because it does not reach the primary
  changes:
    - file: supervisor/core/postgres/repair/ladder.cpp
      text: answer_ = seen;
      becomes: answer_ = seen; answer_->obstacle.clear();

- name: repairs-what-advances
  what: repairs a standby whose replay, clone or recovery advances
  test: supervisor_test LadderTest.ProgressOfAnyKindNeedsNoRemedy
  changes:
    - file: supervisor/core/postgres/repair/ladder.cpp
      text: return `advanced`;
      becomes: false

- name: repairs-a-held-replay
  what: repairs a standby whose replay is paused, or waits for a query
  test: supervisor_test LadderTest.HeldReplayIsLeftAlone
  changes:
    - file: supervisor/core/postgres/repair/ladder.cpp
      text: signs.report->replay_is_held
      becomes: false

- name: repairs-for-the-machine
  what: repairs a standby that lacks space, memory or permissions
  test: supervisor_test LadderTest.TroubleOfTheMachineStopsIt
  changes:
    - file: supervisor/core/postgres/repair/ladder.cpp
      text: signs.report->lacks_mb != 0
      becomes: false
    - file: supervisor/core/postgres/repair/ladder.cpp
      text: '!is_full(signs)'
      becomes: false

- name: kills-for-idle-process
  what: restarts a working standby because one of its processes is stopped
  test: supervisor_test FirstAidTest.StoppedProcessOfAWorkingStandbyOnlyContinues
  changes:
    - file: supervisor/core/postgres/repair/first_aid.cpp
      text: signs.replay_is_late
      becomes: true

- name: kills-the-last-standby
  what: restarts a frozen standby that still confirms commits, and is the last
  test: supervisor_test FirstAidTest.LastStandbyThatConfirmsIsNotKilled
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: return is_for_pages() || `may_confirm`;
      becomes: false

- name: hears-any-process
  what: takes the message of a process that may run a client's code for evidence
  test: health_test Symptom.OnlyTheServersOwnProcessesAreHeard
  changes:
    - file: supervisor/daemon/probes/diagnosis/symptom.cpp
      text: 'return `is_witness` ? cause : std::nullopt;'
      becomes: true

- name: unread-is-sound
  what: takes a copy for sound although its node has not read its pages
  changes:
    - file: supervisor/core/postgres/repair/sound_copy.cpp
      text: contains(report->verified_for, id_)
      becomes: true

- name: sets-aside-unproved
  what: sets its database aside although the primary's may be damaged
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: const bool loses_copy = `replaces` || job == Job::kOldCopy;
      becomes: false

- name: deletes-unproved
  what: deletes an old copy although the primary's may be damaged
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: const bool loses_copy = replaces || `job == Job::kOldCopy`;
      becomes: false

- name: upgrade-is-sickness
  what: replaces a primary that is down for an upgrade
  test: upgrade_test Upgrade.SlowStopIsNoSickness
  changes:
    - file: supervisor/core/agent/agent.cpp
      text: judge_.excuse_primary(`upgrade_.pauses_cluster()`);
      becomes: false

- name: deletes-old-version-early
  what: deletes the old version's copy after a day
  test: upgrade_test Upgrade.OldVersionStaysAWeekIfThereIsRoom
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: '*seen_.old_version > `kOldVersionStays`'
      becomes: kRepairsCountFor

- name: delays-end-of-wal
  what: tells late where the WAL of a standby ends
  test: supervisor_test ManyReports.PositionIsNewsOnlyWithoutAStream
  changes:
    - file: supervisor/core/view/own_report.cpp
      text: if (`wal_grows`)
      becomes: true

- name: clones-for-an-index
  what: asks for a new copy before the primary could rebuild the index
  test: supervisor_test Mending.IndexIsRebuiltBeforeACopyIsAskedFor
  changes:
    - file: supervisor/core/postgres/health/page_mending.cpp
      text: return `!mending.is_in_vain`;
      becomes: false

- name: waits-for-mending-for-ever
  what: never asks for a new copy if mending does not help
  test: supervisor_test Mending.MapThatStaysDamagedNeedsACopy
  changes:
    - file: supervisor/core/postgres/health/page_mending.cpp
      text: mending.is_in_vain = true;
      becomes: ''

- name: rebuilds-from-damaged-table
  what: rebuilds an index from a table with damaged pages
  test: supervisor_test Mending.DamagedPrimaryRebuildsNothing
  changes:
    - file: supervisor/core/postgres/health/page_mending.cpp
      text: if (`own->damage_id != 0`) return;
      becomes: false
