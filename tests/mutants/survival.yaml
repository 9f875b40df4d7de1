# Going on without lost nodes: who is gone, who has a proof, and which copy is the best.

- name: gone-at-once
  what: takes a node for gone as soon as its row is missing
  test: supervisor_test GoneTest.NeedsTwoMinutesWithoutARow
  changes:
    - file: supervisor/core/observation/omissions.cpp
      text: counted_at_ - begin < window
      becomes: false

- name: gone-although-heard
  what: takes an unlisted node for gone although it answers
  test: supervisor_test GoneTest.NodeThatIsHeardIsNotGone
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: is_heard(now, observed, node.id)
      becomes: false

- name: gone-by-one-backend
  what: believes a single backend that a node is gone
  test: supervisor_test GoneTest.OneBackendIsNotEnough
  changes:
    - file: supervisor/core/observation/omissions.cpp
      text: std::min<std::ptrdiff_t>(2, std::ssize(backends_))
      becomes: std::ptrdiff_t{1}

- name: gone-by-a-foreign-list
  what: believes answers that list no node that it hears
  test: supervisor_test GoneTest.AnswersMustListOneOfOurs
  changes:
    - file: supervisor/core/observation/omissions.cpp
      before: 'for (auto& [address, known] : addresses_) {'
      add: counts = true;

- name: gone-in-an-outage
  what: counts an outage of the Flux API as time without a row
  test: supervisor_test GoneTest.OutageBeginsTheTimeAnew
  changes:
    - file: supervisor/core/observation/omissions.cpp
      text: counted_from_ == kNever || `now - counted_at_ > kLongestGap`
      becomes: false

- name: gone-from-nodes
  what: takes a node for gone because NODES omits it
  test: supervisor_test GoneTest.WithNodesOnlyAnOperatorSaysSo
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: observed.config.listing.from_nodes
      becomes: false

- name: gone-before-it-calls
  what: takes a node for gone before its moved volumes can be heard
  test: supervisor_test GoneTest.MovedVolumesGetTheTimeToCall
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: now.boot >= has_not_called
      becomes: true

- name: gone-without-an-address
  what: takes an unknown node for gone beside a silent row
  test: supervisor_test GoneTest.UnknownNodeMayHaveAnySilentRow
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: node.address.empty()
      becomes: false

- name: recovers-although-manual
  what: goes on by itself although RECOVERY=manual is set
  test: supervisor_test Certainty.ManualRecoveryHoldsIt
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: '!observed.config.automatic_recovery'
      becomes: false

- name: recovers-while-paused
  what: goes on by itself during a pause
  test: supervisor_test Certainty.PausesAndShadowModeHoldIt
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: observed.view.paused() || observed.view.patroni_paused()
      becomes: false

- name: recovers-beside-an-older-release
  what: goes on beside a node that does not know the rules
  test: supervisor_test Certainty.OlderReleaseHoldsIt
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: node->protocol < kProtocol
      becomes: false

- name: recovers-beside-a-cluster
  what: goes on beside a node of another cluster
  test: supervisor_test Certainty.OtherClusterHoldsIt
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: '!is_behind_our_cluster(observed, *other)'
      becomes: false

- name: recovers-beside-a-claim
  what: goes on although another node writes to the backup repository
  test: supervisor_test Certainty.RenewedClaimHoldsIt
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: backups->claim_lasts <= Duration{}
      becomes: true

- name: recovers-after-silence
  what: claims a proof although the others may have gone on without it
  test: supervisor_test Certainty.AfterSilenceItWaitsHalfAnHour
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: could_have_run(Proof::kUnlessTheyRanAgain)
      becomes: false

- name: late-rows-are-a-proof
  what: claims a proof although the ended voters had the time to run again
  test: supervisor_test Certainty.VotersWhoseRowsStayedMayHaveRunAgain
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: its->first_sign - *end <= kRowGoesWithin
      becomes: true

- name: unlisted-survivor-has-a-proof
  what: claims a proof although the others may have taken it for gone
  test: supervisor_test Certainty.SurvivorMustHaveBeenListed
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: '!witness.has_watched()'
      becomes: false

- name: recovers-without-data
  what: claims a proof without a usable copy of the database
  test: supervisor_test Certainty.NeedsOwnDatabase
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: return `is_usable` &&
      becomes: true

- name: any-standby-recovers
  what: claims a proof although it may lack commits
  test: supervisor_test Certainty.StandbyMustHaveConfirmedEveryCommit
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: contains(complete_copies(keys), observed.config.name)
      becomes: true

- name: resigned-standby-recovers
  what: claims a proof although the primary has committed without it
  test: supervisor_test Certainty.StandbyMustHaveConfirmedEveryCommit
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: '!observed.state.has_resigned'
      becomes: true

- name: two-survivors-recover
  what: goes on although another survivor comes first
  test: supervisor_test Certainty.SurvivingPrimaryComesFirst
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: name == observed.config.name
      becomes: true

- name: silent-rival-has-ended
  what: assumes that a silent survivor before it has not gone on
  test: supervisor_test Certainty.SilentPrimaryMayHaveGoneOnAlready
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: std::ranges::none_of(known_voters(observed), is_another_loss)
      becomes: true

- name: recovers-from-old-keys
  what: claims a proof although a survivor has newer keys
  test: supervisor_test Certainty.NeedsNewestCopyOfEtcd
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: another_has_newer_keys(observed)
      becomes: false

- name: stranger-is-no-voter
  what: claims a proof beside a new row that may be a lost voter
  test: supervisor_test Certainty.NewSilentRowMayBeALostVoter
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: listed >= first_silence
      becomes: false

- name: recovers-in-a-partition
  what: goes on although no voter is gone
  test: supervisor_test CertaintyOfTwo.PartitionAloneStartsNothing
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: std::ranges::all_of(voters, may_return, node_of_seat)
      becomes: false

- name: recovers-beside-returning-voters
  what: goes on although a majority of the voters may return
  test: supervisor_test CertaintyOfFive.VotersThatMayReturnMustBeNoMajority
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: could_be_majority(observed, 0, may_return)
      becomes: false

- name: each-best-copy-recovers
  what: goes on without a proof although another survivor goes first
  test: supervisor_test CertaintyOfFive.WithoutAProofOneSurvivorGoesFirst
  changes:
    - file: supervisor/core/etcd/recovery/certainty.cpp
      text: (*first)->id != observed.self()
      becomes: false

- name: gives-commits-up-at-once
  what: goes on without a proof as soon as the others are gone
  test: supervisor_test Certainty.AfterSilenceItWaitsHalfAnHour
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: now.boot < due
      becomes: false

- name: gives-up-a-listed-node
  what: goes on without a proof although a needed node may return
  test: supervisor_test WithoutProof.NeededNodeMustBeGone
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: is_heard(now, observed, node.id)
      becomes: true

- name: gives-up-a-silent-copy
  what: goes on without a proof beside a listed node with a copy
  test: supervisor_test WithoutProof.EachSilentCopyMustBeGone
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: info.address == address
      becomes: false

- name: gives-up-a-stranger
  what: goes on without a proof right after a silent row has appeared
  test: supervisor_test WithoutProof.StrangersRowsAddOneWaitAtMost
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: is_stranger(observed, address)
      becomes: false

- name: ignores-newer-backups
  what: goes on from a copy although the backups have later commits
  test: supervisor_test WithoutProof.FurthestCopyMayBeInTheBackups
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: end_of(*furthest->remains) >= end_of(end)
      becomes: true

- name: restores-another-database
  what: takes the backups of an earlier database for a copy
  test: supervisor_test WithoutProof.BackupsOfAnotherDatabaseAreNoCopy
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: backups.database != own
      becomes: false

- name: ignores-unread-backups
  what: chooses the best copy before it knows where the backups end
  test: supervisor_test WithoutProof.BackupsGetAnHourToBeRead
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: if (`are_still_read(*backups)`)
      becomes: false

- name: ends-a-slow-restore
  what: goes on from an older copy although the restore may still succeed
  test: supervisor_test FailingRestore.SlowOrInterruptedOneIsLeftAlone
  changes:
    - file: supervisor/core/postgres/database/stalled_election.cpp
      text: restores_ > kRestoresThatMayFail
      becomes: restores_ > 0

- name: restores-for-ever
  what: lets a restore fail for ever beside a copy
  test: supervisor_test FailingRestore.OlderCopyGoesOnAfterHalfAnHourOfFailures
  changes:
    - file: supervisor/core/postgres/database/stalled_election.cpp
      text: restores_ > kRestoresThatMayFail
      becomes: false

- name: ignores-an-unread-copy
  what: chooses the best copy before each live node has told of its own
  test: supervisor_test WithoutProof.EachLiveCopyMustBeRead
  changes:
    - file: supervisor/core/observation/best_copy.cpp
      text: if (`node->system_id.empty()` ||
      becomes: node->system_id.empty() || !node->remains

- name: founds-over-an-older-copy
  what: founds a cluster over its copy as soon as the lost voters are unlisted
  test: supervisor_test WithoutProof.CopyWithoutEtcdFoundsNoClusterAtOnce
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: lost.empty()
      becomes: true

- name: announces-too-late-a-time
  what: takes the end of its WAL for the time up to which it is complete
  test: supervisor_test Successor.AnnouncedTimeIsBeforeTheMajorityWent
  changes:
    - file: supervisor/core/etcd/recovery/own_remains.cpp
      text: if (`in_touch_at`)
      becomes: std::optional<TimePoint>()

- name: returns-unasked
  what: starts its old etcd after a long time without asking Flux
  test: supervisor_test Successor.ReturningNodeAsksFluxFirst
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: observed.config.was_down_for >= long_enough
      becomes: false

- name: returns-beside-a-silent-row
  what: starts its old etcd although a silent row may be the successor
  test: supervisor_test Successor.SilentRowMayBeTheSuccessor
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: '!rows.empty()'
      becomes: false

- name: returns-beside-a-copy-that-went-on
  what: takes a copied volume for one of its cluster, although that names another
  test: supervisor_test Successor.CopyMayHaveGoneOn
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: member.elsewhere->cluster == observed.state.cluster()
      becomes: true

- name: returns-beside-a-silent-copy
  what: trusts what a copied volume has announced long ago
  test: supervisor_test Successor.SilentCopyMayHaveGoneOn
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: now.boot - member.last_elsewhere < kCopyIsHeardFor
      becomes: true

- name: takes-any-empty-copy-for-its-own
  what: takes a copied volume without a cluster for one of its own, while it has none itself
  test: supervisor_test Successor.CopyIsNotOursIfNeitherHasACluster
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: observed.state.cluster() != ClusterId{}
      becomes: true

- name: hears-a-copy-at-any-address
  what: lets what a copied volume said at one address count for the next
  test: gossip_core_test GossipNode.RumorOfACopyIsNoSignOfItsLife
  changes:
    - file: gossip/core/members.cpp
      text: member.elsewhere != info
      becomes: false

- name: returns-before-the-successor-stops
  what: starts its old etcd while an unlisted successor may still commit
  test: supervisor_test Successor.UnlistedSuccessorGetsTheTimeToStop
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: now.boot - its->since < gone_after(observed.config)
      becomes: false

- name: returns-beside-a-claim
  what: starts its old etcd although another cluster renews the claim
  test: supervisor_test Successor.RenewedClaimShowsIt
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: wait_for_claim(now, observed)
      becomes: std::optional<SurvivalWait>()

- name: returns-without-a-word
  what: does not say that a gone voter may have had later commits
  test: supervisor_test Successor.SilentRowMayBeTheSuccessor
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: next.has_untold_loss = `true`;
      becomes: false

- name: unlisted-majority-runs-on
  what: goes on acknowledging although it is unlisted and cut off
  test: supervisor_test Successor.UnlistedNodeThatHearsNoListedOneStops
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: cut_off_.holds_for(`is_cut_off_from_list(now, observed)`
      becomes: false

- name: unlisted-node-ignores-etcd
  what: stops when it is unlisted and gossip fails, although the etcd of a listed voter answers
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: std::ranges::none_of(known_voters(observed), is_listed_and_answers)
      becomes: true

- name: unlisted-node-trusts-a-leaderless-voter
  what: goes on when it is unlisted, although the only listed voter that answers has no leader
  test: supervisor_test Successor.ListedVoterWithoutALeaderMayGoOnAlone
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: observed.liveness.last_answer_named_leader(voter.node)
      becomes: true

- name: hears-an-old-announcement-of-a-copy
  what: lets a copied volume's message confirm what it has announced before
  test: gossip_core_test GossipNode.CopyConfirmsOnlyItsLatestAnnouncement
  changes:
    - file: gossip/core/messages.cpp
      text: member.elsewhere->incarnation == said
      becomes: true

- name: yields-to-another-database
  what: gives its cluster up for one with another database
  test: supervisor_test RejoinTest.YieldsOnlyToAPrimaryOfItsOwnDatabase
  changes:
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: other->system_id == own
      becomes: true

- name: working-cluster-yields
  what: gives a cluster with a leader up for another primary
  test: supervisor_test RejoinTest.ClusterWithALeaderYieldsToNoPrimary
  changes:
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: successor && `!follows_leader(now, observed)`
      becomes: true

- name: skips-the-comparison
  what: follows the new primary with commits of the old cluster
  test: supervisor_test RepairTest.DataOfAnAbandonedClusterIsComparedFirst
  changes:
    - file: supervisor/core/postgres/repair/repair.cpp
      text: next.clones_postgres || ladder_.has_own_commits()
      becomes: false

- name: alone-beside-a-silent-standby
  what: commits alone although a silent standby may return
  test: supervisor_test LonePrimary.WaitsUntilEachStandbyIsGone
  changes:
    - file: supervisor/core/postgres/database/standby_wait.cpp
      text: '!gone(now, observed, standby)'
      becomes: false

- name: alone-beside-a-live-standby
  what: commits alone although a live standby has not resigned
  test: supervisor_test LonePrimary.WaitsUntilALiveStandbyResignsOrLeaves
  changes:
    - file: supervisor/core/postgres/database/standby_wait.cpp
      text: info == nullptr || !info->condition || !info->condition->has_resigned
      becomes: false

- name: alone-although-strict
  what: lets Patroni commit alone in strict mode
  test: supervisor_test LonePrimary.WaitsUntilEachStandbyIsGone
  changes:
    - file: supervisor/core/postgres/database/standby_wait.cpp
      text: cluster.strict_commit
      becomes: false

- name: alone-although-unlisted
  what: commits alone after the time limit, while its standbys take it for gone
  test: supervisor_test LonePrimary.TimeLimitNeedsItsOwnRow
  changes:
    - file: supervisor/core/postgres/database/standby_wait.cpp
      text: '&& `is_known_to_stay(now, observed)`'
      becomes: true

- name: new-database-is-alone
  what: commits alone although its first standby is about to stream
  test: supervisor_test LonePrimary.NewDatabaseWaitsAMinuteForItsFirstStandby
  changes:
    - file: supervisor/core/postgres/database/standby_wait.cpp
      text: '!expects_one'
      becomes: true

- name: resigns-at-once
  what: resigns as soon as it does not stream
  test: supervisor_test IdleStandby.ResignsAfterTenMinutesUntilItStreams
  changes:
    - file: supervisor/core/postgres/database/standby_wait.cpp
      text: kResignsAfter / observed.config.rules.repair_speedup
      becomes: Duration{}

- name: resigns-for-a-bad-primary
  what: resigns although it has to replace an unreachable primary
  test: supervisor_test IdleStandby.StaysIfThePrimaryIsAtFault
  changes:
    - file: supervisor/core/postgres/database/standby_wait.cpp
      text: standing_of(*node) != Standing::kUnreachable
      becomes: true

- name: overrules-an-election
  what: gives commits up although a primary can be elected
  test: supervisor_test Stalled.PossibleElectionIsLeftAlone
  changes:
    - file: supervisor/core/postgres/database/stalled_election.cpp
      text: '!could_elect(observed, cluster)'
      becomes: true

- name: believes-an-empty-list
  what: starts an old cluster because one backend lists no node
  test: supervisor_test Successor.EmptyListRulesNoneOut
  changes:
    - file: supervisor/core/etcd/recovery/successor_doubt.cpp
      text: if (all_answer && `has_answer_`)
      becomes: true

- name: goes-on-at-first-sight
  what: recovers although a voter has just returned
  test: sim_test Survival.VoterThatReturnsAtTheLastMomentKeepsTheCluster
  changes:
    - file: supervisor/core/etcd/recovery/recovery.cpp
      text: now.boot, `kVerdictHolds`)
      becomes: Duration{}

- name: goes-on-beside-its-successor
  what: recovers although it is about to join the cluster of another survivor
  test: sim_test Survival.SecondSurvivorJoinsTheFirst
  changes:
    - file: supervisor/core/etcd/recovery/recovery.cpp
      text: '`joins_successor(observed)`)'
      becomes: false

- name: founds-over-an-outdated-copy
  what: begins a new cluster with its own copy, although the backups go further
  test: sim_test Survival.BackupsWinOverACopyWithoutEtcd
  changes:
    - file: supervisor/core/etcd/recovery/own_remains.cpp
      text: '!copy->holders.empty()'
      becomes: true

- name: founds-before-the-best-copy-is-known
  what: founds a cluster over its copy while the backups cannot be restored yet
  test: sim_test Survival.OutdatedGuestAwaitsANodeForTheRestore
  changes:
    - file: supervisor/core/etcd/bootstrap/doubts.cpp
      text: '!wait && !copy && observed.past.backups'
      becomes: false

- name: starts-a-doubtful-copy
  what: starts the copy of a founder before it is compared with the backups
  test: sim_test Survival.BackupsWinOverACopyWithoutEtcd
  changes:
    - file: supervisor/core/postgres/database/database.cpp
      text: has_doubtful_kept_copy(observed)
      becomes: false

- name: promotes-although-manual
  what: names the best copy although something forbids going on
  test: supervisor_test Stalled.ManualRecoveryHoldsIt
  changes:
    - file: supervisor/core/postgres/database/stalled_election.cpp
      text: obstacle_to_going_on(now, observed)
      becomes: std::optional<SurvivalWait>()

- name: overrules-a-new-primary
  what: names the best copy although a node has just been elected
  test: supervisor_test Stalled.NewLeaderKeyHoldsIt
  changes:
    - file: supervisor/core/postgres/database/stalled_election.cpp
      text: etcd::Txn{`unchanged`,
      becomes: std::vector<etcd::Compare>()

- name: older-copy-ends-the-restore
  what: starts Patroni on an older copy while the backups are restored
  test: supervisor_test OlderCopy.StartsNoPatroniWhileTheBackupsAreRestored
  changes:
    - file: supervisor/core/postgres/database/database.cpp
      text: cluster().awaits_restore()
      becomes: false

- name: unreachable-takes-any-seat
  what: gives an unreachable node a seat that is not the last one
  test: supervisor_test Seats.UnreachableNodeGetsOnlyTheLastSeat
  changes:
    - file: supervisor/core/etcd/membership/seats.cpp
      text: voters + 1 == wanted
      becomes: true

- name: failed-look-hides-a-claim
  what: forgets a renewed claim after one look that fails
  test: supervisor_test FirstDatabaseTest.FailedLookHidesAClaimOnlyAfterTenMinutes
  changes:
    - file: supervisor/core/observation/observer.cpp
      text: now.boot - past_.backups_seen_at >= kRepositoryIsAway
      becomes: true

- name: restarts-with-own-commits
  what: restarts a standby that has commits of its own, which may then follow the primary
  test: supervisor_test LadderTest.OwnCommitsAreNeverRewound
  changes:
    - file: supervisor/core/postgres/repair/ladder.cpp
      text: cannot_follow || `has_own_commits()`
      becomes: false

- name: stays-beside-its-standby
  what: keeps a cluster whose only standby has gone on by itself
  test: supervisor_test RejoinTest.LiveClusterYieldsToItsOnlyStandby
  changes:
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: patroni.standbys == std::vector{standby}
      becomes: false

- name: yields-to-any-standby
  what: gives up a live cluster that may have committed without the survivor
  test: supervisor_test RejoinTest.LiveClusterYieldsToItsOnlyStandby
  changes:
    - file: supervisor/core/etcd/recovery/rejoin.cpp
      text: patroni.standbys == std::vector{standby}
      becomes: true

- name: given-up-for-ever
  what: takes a node for gone that an operator gave up while it was answering
  test: supervisor_test GoneTest.WithNodesOnlyAnOperatorSaysSo
  changes:
    - file: supervisor/core/observation/omissions.cpp
      text: silent_since < declared->second + kSilenceShowsWithin
      becomes: true

- name: waits-for-part-of-a-copy
  what: lets commits wait for a standby on whose database no server can start
  test: supervisor_test IdleStandby.PartOfACopyCountsAsLost
  changes:
    - file: supervisor/core/postgres/database/standby_wait.cpp
      text: host.postgres_data && `!host.lacks_parts`
      becomes: "true"
