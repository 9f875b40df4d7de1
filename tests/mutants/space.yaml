# Dumps, and freeing space.

- name: hoards-wal
  what: refuses writes because of WAL or temporary files that it could give up
  test: supervisor_test Budget.HoldingsGiveWayBeforeWritesDo
  changes:
    - file: supervisor/core/postgres/disk/room.cpp
      text: if (`space.size == 0`) return out;
      becomes: true

- name: discards-unproved
  what: discards WAL although no write needs the room, and no other copy is sound
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: '!sound_->is_elsewhere()'
      becomes: false

- name: discards-for-a-query
  what: discards WAL for room that the end of a query would free
  test: supervisor_test RoomKeeperTest.QueryEndsAndWalStays
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: const bool is_short = seen.shortfall > `of_queries`;
      becomes: 0

- name: discards-on-one-look
  what: discards WAL because of a single measurement
  test: supervisor_test RoomKeeperTest.ArchiveLosesWalOnlyForAWrite
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: std::exchange(was_short_, is_short)
      becomes: std::exchange(was_short_, is_short) || true

- name: discards-all-at-once
  what: discards more WAL before it has measured what the last step has freed
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: seen.began < measured_from_
      becomes: false

- name: discards-needed-wal
  what: discards the WAL of a standby that commits need
  test: supervisor_test RoomKeeperTest.AbsentStandbyForWhichCommitsWaitKeepsItsWal
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: kept++ < standbys_to_keep(seen)
      becomes: false
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: awaited-- > 0
      becomes: false

- name: standby-awaits-standby
  what: lets a standby's disk fill with WAL that only a primary would need for its commits
  test: supervisor_test RoomKeeperTest.StandbyKeepsNoWalForCommits
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: own != nullptr && own->streams
      becomes: false && own != nullptr

- name: wastes-restartpoint
  what: uses up a standby's only checkpoint while another slot still holds the same WAL
  test: supervisor_test RoomKeeperTest.StandbyKeepsNoWalForCommits
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: '!is_also_held'
      becomes: true || is_also_held

- name: primary-saves-checkpoint
  what: leaves discarded WAL on the primary's disk while another slot holds a part of it
  test: supervisor_test RoomKeeperTest.PrimaryMakesACheckpointAfterEachDiscard
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: const bool is_also_held = `is_standby` &&
      becomes: true

- name: vacuum-at-full-speed
  what: slows VACUUM down only when writes are refused, so one that began before can fill the disk
  test: supervisor_test VacuumPace.BeginsBeforeWritesAreRefused
  changes:
    - file: supervisor/core/postgres/disk/room.cpp
      text: unused(space) > enough
      becomes: true || unused(space) > enough

- name: vacuum-pace-flaps
  what: ends VACUUM's slow pace at the mark where it began, so each file of WAL reloads PostgreSQL's settings
  test: supervisor_test VacuumPace.EndsOnlyWithMoreRoomThanItBeganWith
  changes:
    - file: supervisor/core/postgres/disk/room.cpp
      text: (`was_slowed` ? least_gain(space.size)
      becomes: false

- name: hastens-autovacuum
  what: lets autovacuum write faster than usual on a large disk that is nearly full
  test: supervisor_test VacuumPace.IsValidAndNeverSpeedsUpAutovacuum
  changes:
    - file: supervisor/core/postgres/disk/room.cpp
      text: std::max(pause, `kUsualPauseOfAutovacuum`)
      becomes: kLongestPause / 1000

- name: discards-moving-archive
  what: discards WAL that the backup repository is still taking
  test: supervisor_test RoomKeeperTest.SlowArchiveKeepsItsWal
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: holder.stands_for < kArchiveStandsAfter
      becomes: false

- name: discards-in-vain
  what: discards WAL that something else still holds
  test: supervisor_test RoomKeeperTest.NothingGoesThatFreesNothing
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: holder.held < holdings.stays + kWorthDiscarding
      becomes: false

- name: checkpoints-on-demand
  what: makes every checkpoint that a standby asks for
  test: supervisor_test RoomKeeperTest.CheckpointsAreRationedUnlessCommitsNeedTheStandby
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: granted_.size() >= kMostGrants
      becomes: false

- name: dumps-fill-disk
  what: keeps dumps while the disk fills
  test: supervisor_test NightlyDumps.OlderOnesGoBeforeAnythingElseGivesWay
  changes:
    - file: supervisor/core/postgres/disk/dump_retention.cpp
      text: held <= spare
      becomes: true

- name: dumps-make-disk-low
  what: lets dumps fill a large disk until it warns
  test: supervisor_test RoomForDumps.LeavesTheDiskRoomyAndWalWithinItsBudget
  changes:
    - file: supervisor/core/postgres/disk/room.cpp
      text: const std::uint64_t low_mark = `whole_reserve(space.size) + space.size / 10`;
      becomes: 0

- name: dumps-displace-wal
  what: lets a new dump take the room of WAL, which is then discarded
  test: supervisor_test RoomForDumps.LeavesTheDiskRoomyAndWalWithinItsBudget
  changes:
    - file: supervisor/core/postgres/disk/room.cpp
      text: kept_unused(space) + wal
      becomes: 0

- name: trusts-failing-backups
  what: turns dumps off beside a repository that cannot be read or written
  test: supervisor_test Backups.ReplaceDumpsOnlyIfSoundAndRecent
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: return `backups.are_sound` && is_recent;
      becomes: true

- name: trusts-old-backups
  what: leaves dumps off although the newest backup is long overdue
  test: supervisor_test NightlyDumps.GoOnUntilTheRepositoryHasABackupAndReturnWithoutOne
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: const bool is_recent = `!is_overdue` &&
      becomes: true

- name: dumps-expire-unreplaced
  what: deletes a dump although the newest backup is older
  test: supervisor_test NightlyDumps.StayUntilALaterBackupReplacesThem
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: time <= facts.backups.newest
      becomes: true

- name: replaces-only-dump
  what: deletes the cluster's only dump before the next one is whole
  test: supervisor_test NightlyDumps.OnlyCopyInTheClusterMakesNoWay
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: std::ranges::any_of(facts.others, has_way_back)
      becomes: true

- name: all-replace-dump
  what: lets two nodes each delete their dump because the other one has it
  test: supervisor_test NightlyDumps.OnlyCopyInTheClusterMakesNoWay
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: "!other.second.makes"
      becomes: true

- name: old-dumps-take-all
  what: lets older dumps take the room that getting rows back needs
  test: supervisor_test NightlyDumps.OlderOnesLeaveHalfOfTheRoom
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: plan.spare / 2
      becomes: plan.spare

- name: deletes-last-dump
  what: deletes the newest dump before the next one is whole
  test: supervisor_test NightlyDumps.NewestStaysUntilTheNextIsWhole
  changes:
    - file: supervisor/core/postgres/disk/dump_retention.cpp
      before: DumpGrade best = DumpGrade::kDamaged;
      add: return last;

- name: trusts-dump-dates
  what: lets dumps with a date in the future hold back new ones
  test: supervisor_test NightlyDumps.GoOnAfterAClockWasAhead
  changes:
    - file: supervisor/core/postgres/disk/dump_retention.cpp
      text: time > now + FLUXPG_DUMP_AHEAD_SECONDS
      becomes: false

- name: clone-expires-dumps
  what: lets dumps expire while the node has no database
  test: supervisor_test NightlyDumps.ExpireAfterAWeekWhenOffButNotDuringAClone
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: facts.server == DumpServer::kDown
      becomes: false

- name: primary-dumps
  what: lets the primary make a dump although it has a standby
  test: supervisor_test NightlyDumps.OneStandbyMakesThemAndAllKeepAWeek
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: return `other.is_standby`;
      becomes: false

- name: primary-lacks-dumps
  what: leaves all dumps of a large cluster to standbys
  test: supervisor_test NightlyDumps.LargeClusterKeepsSixCopies
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: if (`facts.server == DumpServer::kPrimary`) return true;
      becomes: false

- name: expires-beside-one-copy
  what: deletes old dumps for newer ones that few other nodes have
  test: supervisor_test NightlyDumps.StayOnANodeThatCannotCopyNewerOnes
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: copies >= kDumpCopies
      becomes: true

- name: bad-dumps-displace
  what: lets damaged or incomplete dumps displace good ones
  test: supervisor_test NightlyDumps.BadOnesDisplaceNoGoodOne
  changes:
    - file: supervisor/core/interface/dumps.cpp
      text: note->second.flaw.empty()
      becomes: true

- name: trusts-old-checksums
  what: never reads the checksums of a dump again
  test: supervisor_test NightlyDumps.DamagedCopyIsFoundAndReplaced
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: if (is_due && `!rests(now, {TaskKind::kVerify, time})`)
      becomes: false

- name: rereads-instead-of-copying
  what: reads a damaged dump again whenever its rest ends, and so never replaces it
  test: supervisor_test NightlyDumps.DamagedCopyIsReplacedAfterDaysOfFailedCopies
  changes:
    - file: supervisor/core/postgres/disk/dump_keeper.cpp
      text: setbacks_[{`running_->kind`,
      becomes: 'running_->kind == TaskKind::kVerify ? TaskKind::kCopy : running_->kind'

- name: gives-up-way-back-in-vain
  what: deletes the last way back although that keeps no write going
  test: supervisor_test WaysBack.StayUnlessThatKeepsWritesGoing
  changes:
    - file: supervisor/core/postgres/disk/way_back.cpp
      text: freed >= needed
      becomes: true

- name: way-back-goes-first
  what: deletes the last way back before WAL and temporary files
  test: supervisor_test WaysBack.OutlastWhatYields
  changes:
    - file: supervisor/core/postgres/disk/way_back.cpp
      text: full_.holds_for(is_full, now, kWalYieldsWithin)
      becomes: full_.holds_for(is_full, now, kWalYieldsWithin) || true

- name: all-give-up-way-back
  what: lets all nodes delete their last way back at the same mark
  test: supervisor_test WaysBack.GoAtAnotherMarkOnEachNode
  changes:
    - file: supervisor/core/postgres/disk/way_back.cpp
      text: view_->primary() == view_->self()
      becomes: true

- name: way-back-goes-at-once
  what: deletes the last way back after one measurement
  test: supervisor_test WaysBack.OutlastAWrongMeasurement
  changes:
    - file: supervisor/core/postgres/disk/way_back.cpp
      text: std::exchange(was_short_, is_short_now)
      becomes: std::exchange(was_short_, is_short_now) || true

- name: old-version-goes-alone
  what: deletes the old version while the new one does not work here
  test: supervisor_test WaysBack.OldVersionWaitsForTheNewOne
  changes:
    - file: supervisor/core/postgres/disk/way_back.cpp
      text: if (`!works`)
      becomes: false

- name: discards-archive-in-vain
  what: discards unarchived WAL although writes stay refused
  test: supervisor_test RoomKeeperTest.ArchiveKeepsWalIfWritesStayRefused
  changes:
    - file: supervisor/core/postgres/disk/room_keeper.cpp
      text: if (holder.kind == WalHolder::Kind::kArchive && `!keeps_writes_going`)
      becomes: false

- name: discards-users-slot
  what: discards the WAL of a user's slot whose name looks like a node's
  test: supervisor_test FillingDisk.UsersSlotKeepsItsWalWhateverItsName
  changes:
    - file: supervisor/core/postgres/disk/disk_keeper.cpp
      text: '!of_nodes.contains(holder.slot)'
      becomes: false

- name: counts-undeleted-dumps
  what: counts the room of dumps that cannot be deleted as free
  test: supervisor_test FillingDisk.DumpThatStaysIsNoRoom
  changes:
    - file: supervisor/core/postgres/disk/disk_keeper.cpp
      text: contains(tried, dump)
      becomes: false

- name: loses-dump-in-upgrade
  what: gives up the last dump for the room that an upgrade takes for a while
  test: supervisor_test FillingDisk.UpgradeCostsNoWayBack
  changes:
    - file: supervisor/core/postgres/disk/disk_keeper.cpp
      text: '!situation.is_upgraded'
      becomes: true
