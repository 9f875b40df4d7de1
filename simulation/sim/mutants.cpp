#include "simulation/sim/mutants.hpp"

#include <algorithm>
#include <iterator>

namespace fluxpg::simulation {

namespace {

constexpr Mutant kMutants[] = {
    // Votes
    {"veto-ignored", Guard::kVeto, "removes a member although a voter got an answer from its etcd"},
    {"majority-off-by-one", Guard::kMajority, "accepts one vote less than a majority"},
    {"vote-without-own-list", Guard::kOwnList, "votes before its own etcd has applied the previous change"},
    {"unwell-votes", Guard::kUnwellAbstains, "votes right after its own process was stopped"},
    {"victim-votes", Guard::kVictimsVote, "counts the vote of the member under ballot as a vote for its removal"},
    {"any-signature", Guard::kSignature, "accepts votes without a valid signature"},
    {"silent-etcd-consents-at-once", Guard::kSilentEtcdPatience, "removes a member at once if its etcd is silent but its daemon answers"},
    {"copy-speaks-for-original", Guard::kCopyIsNoSilence, "removes a member because a copy of its volume has no etcd"},
    {"daemon-over-dead-etcd-vetoes", Guard::kDeadEtcdIsNoLife, "treats an answer of a daemon as a sign that its etcd works"},
    {"silence-makes-unwell", Guard::kSilenceIsNoIllness, "abstains because the member under ballot does not answer"},
    {"late-votes-count", Guard::kBallotBound, "counts votes that arrive after the end of the ballot"},
    {"asks-by-etcd-at-once", Guard::kGossipFirst, "writes every ballot to etcd, although gossip delivers the votes"},
    {"gossip-alone-speaks", Guard::kEtcdAnswersForItself,
     "treats a voter as dead because gossip does not reach it, although its etcd answers"},
    // Decision record
    {"decides-over-an-open-decision", Guard::kOneDecision, "decides while another decision is open"},
    {"promotes-without-last-look", Guard::kLearnerLastLook, "promotes a learner whose etcd has died since the decision"},
    {"opens-without-compare", Guard::kCompareAndSwap, "writes a decision without comparing the record and the remover key"},
    {"no-last-look", Guard::kLastLook, "removes a member that has returned"},
    {"leaves-too-few", Guard::kRemainingAnswer, "removes a voter without checking that the remaining etcds answer"},
    {"last-look-asks-no-etcd", Guard::kEtcdLastLook, "removes a member whose etcd has returned without its daemon"},
    {"successor-refutes", Guard::kOpenerRefutes, "closes another node's decision as refuted, although its call may still arrive"},
    {"refutes-after-its-call", Guard::kRefuteBeforeCall, "closes its own decision as refuted after it has sent the call"},
    {"refutes-after-a-lost-key", Guard::kSameKey,
     "closes its decision as refuted, although another node was remover in between and may have sent the call"},
    {"calls-without-reading-the-key", Guard::kReadBack, "removes a member without reading the remover key again"},
    {"calls-under-another-electorate", Guard::kSameElectorate, "removes a member although the voters have changed since the decision"},
    {"carries-out-any-record", Guard::kCertificateChecked, "carries out a decision without a valid certificate"},
    {"void-at-once", Guard::kVoidDelay, "closes a decision as void while its call may still arrive"},
    {"never-void", Guard::kVoidAtAll, "never closes a decision that cannot be carried out"},
    {"nobody-resumes", Guard::kResume, "does not continue the open decision of an earlier remover"},
    {"victim-holds-the-key", Guard::kVictimHoldsNoKey, "stays the remover while its own removal is decided"},
    {"shadow-holds-the-key", Guard::kShadowHoldsNoKey, "removes members although it runs in shadow mode"},
    // Plan
    {"counts-from-its-own-isolation", Guard::kIsolationIsNoSilence,
     "counts the time in which it was isolated itself as silence of the others"},
    {"evicts-unlisted-at-once", Guard::kDwellUnlisted, "evicts an unlisted voter without waiting for its return"},
    {"evicts-listed-at-once", Guard::kDwellListed, "evicts a listed voter without waiting for its return"},
    {"any-newcomer-replaces", Guard::kReplacementWaitsLong, "treats a node that has just appeared as a replacement"},
    {"no-budget", Guard::kBudget, "evicts one voter after the other without waiting for new ones"},
    {"pause-ignored", Guard::kPause, "evicts while an operator has paused evictions"},
    {"planned-stop-ignored", Guard::kPlannedStop, "evicts a node that announced a planned stop"},
    {"promotes-without-life", Guard::kLearnerInSync, "promotes a learner that does not answer"},
    {"even-voters", Guard::kOddVoters, "allows an even number of voters"},
    {"unlisted-may-join", Guard::kListedJoins, "adds nodes that the Flux API does not list"},
    {"strangers-data-may-join", Guard::kFreshJoins, "adds nodes that have etcd data already"},
    {"ghost-learner-stays", Guard::kGhostLearner, "does not remove a dead learner from the only learner slot"},
    {"stuck-learner-stays", Guard::kStuckLearner, "does not remove a live learner that makes no progress"},
    {"cut-off-remover-stays", Guard::kCutOffHandsOver, "stays the remover although its gossip reaches no other node"},
    {"no-spare", Guard::kSpare, "adds no learner next to a single voter, which then has the only copy of etcd's data"},
    {"one-answer-unlists", Guard::kAbsenceWindow, "treats an address as unlisted without waiting for the absence window"},
    {"one-backend-unlists", Guard::kTwoBackends, "treats an address as unlisted if only one backend lacks it"},
    // Bootstrap
    {"founds-at-a-first-glance", Guard::kListSeenLongEnough, "bootstraps without the nodes that the first answers of the Flux API lack"},
    {"founds-with-a-silent-listed-node", Guard::kSilentListedBlocks,
     "bootstraps although a listed node is silent and may have the only copy"},
    {"counts-for-itself", Guard::kCountsAgree, "promises a plan that counts fewer nodes than it knows"},
    {"founders-alone-promise", Guard::kEverybodyPromises, "starts a plan that not every fresh node has promised"},
    {"promises-twice", Guard::kPromiseKept, "promises an older plan after a newer one"},
    {"promise-not-durable", Guard::kPromiseDurable, "promises before it has saved the promise to disk"},
    {"chosen-by-promise", Guard::kChosenIsCommitted, "treats a plan as committed before etcd has committed it"},
    {"starts-over-a-started-plan", Guard::kStopBeforeHigherRound, "promises a newer plan while the etcd of the older one still runs"},
    {"founds-beside-a-cluster", Guard::kClusterIsJoined, "bootstraps although a node knows a cluster"},
    {"founds-beside-etcd-data", Guard::kLivingDataBlocks, "bootstraps although a live node has etcd data"},
    {"restarts-a-given-up-plan", Guard::kGivenUpForGood, "starts an abandoned plan again, with an empty disk"},
    {"gives-up-its-own-plan", Guard::kOwnPlanIsWaitedFor,
     "abandons its plan for any running cluster, even for the one that this plan created"},
    {"gives-up-as-founders-return", Guard::kReturningFounders, "abandons its plan while other founders return and start etcd"},
    // Bootstrap over existing PostgreSQL data.
    {"founds-over-unread-data", Guard::kCopyIsKnown, "bootstraps although the age of one PostgreSQL copy is unknown"},
    {"founds-over-two-databases", Guard::kOneDatabaseKept, "bootstraps with one database although another one exists"},
    {"any-copy-leads", Guard::kFurthestLeads, "starts the first copy as primary, even if another one is newer"},
    {"promises-another-database", Guard::kPromiseKeepsDatabase, "promises a plan that keeps another database or an older copy"},
    {"starts-over-changed-data", Guard::kUnchangedSincePromise, "starts a plan although its PostgreSQL data has changed since the promise"},
    {"founds-without-naming-the-database", Guard::kDatabaseIsNamed, "bootstraps over data without telling Patroni which database it is"},
    {"all-start-at-once", Guard::kFirstStartsAlone, "starts PostgreSQL before the newest copy is the primary"},
    // This node's own etcd.
    {"copy-starts-etcd", Guard::kCopyStaysDown, "starts etcd although another node uses the same id"},
    {"unreadable-is-fresh", Guard::kUnreadableIsNotFresh, "treats unreadable data as no data"},
    {"starts-beside-a-serving-cluster", Guard::kOutnumberedStaysDown, "starts etcd with data of an old cluster next to the current one"},
    {"obeys-another-cluster", Guard::kForeignCluster, "accepts answers of another cluster"},
    {"sets-aside-unasked", Guard::kRemovedIsListed, "moves its data aside without a member list that proves its removal"},
    {"starts-at-once-on-old-data", Guard::kIdentityWait, "starts etcd without checking that no other node uses its id"},
    {"takes-its-seat-with-an-empty-disk", Guard::kSeatWithoutDisk, "starts etcd with an empty disk as a member that has voted"},
    // Leave
    {"hands-nothing-over", Guard::kHandsOverFirst, "agrees to its removal while it is etcd's leader or PostgreSQL's primary"},
    {"leaves-unasked", Guard::kConsentIsSigned, "removes a live member that has not signed its consent to this decision"},
    {"consent-is-a-vote", Guard::kConsentIsNoVote, "counts the consent of the leaving node as a vote"},
    {"old-consent-counts", Guard::kConsentWithdrawn, "removes a live member that has cancelled its leave"},
    // Recovery
    {"recovers-without-app-name", Guard::kRecoverAppNamed, "recovers although the operator did not name the app"},
    {"recovers-while-a-majority-lives", Guard::kRecoverLostOnly, "recovers although etcd has its majority"},
    {"recovers-over-voters-that-may-live", Guard::kRecoverUnlessTheyLive, "recovers although the silent voters may be a majority"},
    {"recovers-an-older-copy", Guard::kRecoverMostAdvanced, "recovers from its own copy although another node has newer data"},
    {"obeys-any-recovery", Guard::kSupersededSigned, "gives up its data for a recovered cluster without a valid signature"},
    {"believes-a-leader-of-yesterday", Guard::kMajorityLivesOn,
     "believes for ever that its majority works, because of an answer from before a suspension"},
    {"forgets-the-change-it-calls", Guard::kChangeRemembered,
     "promotes or removes a member without saving first that the voters may change"},
    {"living-majority-gives-way", Guard::kLivingMajorityStays, "moves the data of a working majority aside for a recovered cluster"},
    {"returns-beside-the-recovered", Guard::kReturnedStaysDown, "starts etcd with data of a cluster that was replaced"},
    {"founder-starts-unasked", Guard::kFounderAsksFirst,
     "restarts etcd with data of a bootstrap plan without asking a running cluster about it"},
    {"first-survivor-leads", Guard::kSurvivorsElect, "lets Patroni promote a survivor without the votes of the others"},
    // Recovery without an operator
    {"recovers-although-manual", Guard::kManualRecovery, "recovers by itself although RECOVERY=manual is set"},
    {"recovers-while-paused", Guard::kPauseHoldsRecovery, "recovers by itself during a pause, or in shadow mode"},
    {"recovers-after-silence", Guard::kEndWasSeen, "recovers by itself although the others may have gone on without it"},
    {"timeout-is-an-end", Guard::kTimeoutIsNoEnd, "takes a connection that timed out for the end of a voter"},
    {"witness-was-cut-off", Guard::kWitnessWasInTouch, "trusts its copy of etcd although that had lost the majority before"},
    {"witness-sleeps", Guard::kWitnessStaysAwake, "assumes that no voter returned while it was suspended"},
    {"ended-for-ever", Guard::kReturnUndoesEnd, "counts a voter as ended although it has answered since"},
    {"recovers-without-data", Guard::kHeirHasData, "recovers by itself without a usable copy of the database"},
    {"any-standby-recovers", Guard::kHeirHasAllCommits, "recovers by itself although it may lack commits"},
    {"two-survivors-recover", Guard::kOneHeir, "recovers by itself although another survivor comes first"},
    {"recovers-from-old-keys", Guard::kHeirHasNewestEtcd, "recovers by itself although a survivor has newer keys"},
    {"recovers-beside-a-cluster", Guard::kNoOtherCluster, "recovers by itself beside a node of another cluster"},
    {"silent-is-wiped", Guard::kLostAreWiped, "recovers by itself although a lost voter may still have its disks"},
    {"recovers-beside-a-silent-node", Guard::kListedAnswer, "recovers by itself although a listed node is silent"},
    {"recovers-at-once", Guard::kOldVotersStaySilent, "recovers by itself before moved volumes can be heard"},
    {"recovers-by-an-old-list", Guard::kListIsCurrent, "recovers by itself without a new answer of the Flux API"},
    {"founds-over-a-missing-member", Guard::kGoneIsReplaced, "creates a cluster before Flux has replaced a silent member"},
    // NODES
    {"failed-lookup-unlists", Guard::kFailedLookupIsNoAbsence, "counts a node as unlisted because its name does not resolve"},
    {"one-entry-founds", Guard::kOneEntryIsNoCluster, "believes that it is the whole cluster if NODES shows it only itself"},
    {"part-of-the-list-founds", Guard::kWholeListFounds, "bootstraps although DNS hides some nodes"},
    {"founds-before-it-is-called", Guard::kClusterMayCall, "bootstraps before a cluster with a longer list can reach it"},
    {"founds-over-a-hidden-member", Guard::kHiddenIsNotGone, "takes a member for gone because DNS hides it"},
    {"recovers-over-hidden-voters", Guard::kHiddenMayLive, "lets an operator recover without a warning about voters that DNS hides"},
    // Repair
    {"repairs-without-majority", Guard::kRepairNeedsMajority, "sets data aside although no majority is healthy without it"},
    {"repairs-without-primary", Guard::kRepairNeedsPrimary, "sets data aside although no primary runs"},
    {"repairs-from-any-primary", Guard::kRepairNeedsAllCommits, "sets data aside although the primary may lack commits"},
    {"repairs-the-leader", Guard::kRepairSparesLeader, "sets aside the database of the node with the leader key"},
    {"repairs-what-works", Guard::kRepairSparesWhatWorks, "sets data aside although its program works again"},
    {"repairs-another-database", Guard::kRepairOwnDatabaseOnly, "sets aside a database of which the cluster has no copy"},
    {"repairs-in-a-pause", Guard::kRepairObeysPause, "sets data aside while an operator has paused the cluster"},
    {"repairs-while-leaving", Guard::kRepairAfterOtherWork, "sets data aside during a stop, a leave, a bootstrap or a recovery"},
    {"repairs-without-rest", Guard::kRepairWaitsGrow, "replaces its data again and again without waiting"},
    {"repairs-on-old-facts", Guard::kRepairCompares, "sets data aside although the leader has changed since it looked"},
    {"repairs-beside-another", Guard::kOneRepairAtATime, "sets data aside while another node is being repaired"},
    {"forgetful-node-takes-part", Guard::kForgetfulOnlyWatches, "starts etcd although its key or its state is damaged"},
    {"full-disk-is-damage", Guard::kHostIsNoDamage, "takes a lack of space, memory or permissions for damage"},
    {"wrong-setting-is-damage", Guard::kSettingIsNoDamage, "takes a wrong setting for damage"},
    {"newer-format-is-damage", Guard::kFormatIsNoDamage, "takes data of another version for damage"},
    {"long-recovery-is-damage", Guard::kProgressIsNoDamage, "takes data for damaged while a recovery or a rewind runs"},
    {"one-error-is-damage", Guard::kDamageReturns, "takes a single failed start for damage"},
    // Gossip
    {"forgets-its-incarnation", Guard::kIncarnationDurable, "restarts with an incarnation that the others have marked dead"},
    {"believes-hearsay-of-life", Guard::kOnlySubjectRefutes, "accepts news from other nodes that a dead node is alive"},
    {"does-not-refute", Guard::kSelfDefence, "does not refute the news that it is dead"},
    // Work that must not be left out.
    {"never-evicts", Guard::kEvicts, "never evicts a voter"},
    {"never-bootstraps", Guard::kFounds, "never bootstraps a cluster"},
    {"never-promotes", Guard::kPromotes, "never promotes a learner"},
    {"votes-by-gossip-only", Guard::kVotesByEtcd, "never asks for votes through etcd"},
    {"no-guests", Guard::kGuests, "runs no PostgreSQL on a node that is not an etcd member"},
    // Database
    {"overwrites-patroni-edit", Guard::kPatroniEditKept, "overwrites a change of Patroni's configuration that it has not read"},
    {"repeats-setup-files", Guard::kSetupRunsOnce, "runs a setup file again that another primary had started"},
    // Failover
    {"fails-over-unasked", Guard::kPrimaryIsAsked, "replaces a primary although its etcd or Patroni answers"},
    {"promises-unfenced", Guard::kFenceComesFirst, "promises to stop replication from the old primary, but continues it"},
    {"fails-over-without-promises", Guard::kAllStandbysPromise, "replaces a primary although a standby may still confirm its commits"},
    {"hands-over-blindly", Guard::kHandOverCompares, "deletes the leader key although a standby has withdrawn its promise"},
    {"leaves-sync-as-it-is", Guard::kSyncIsRewritten, "lets the old primary reduce its list of standbys and continue alone"},
    {"ends-fence-early", Guard::kFenceIsKept, "continues replication from the old primary as soon as there is a new one"},
    {"forgets-its-fence", Guard::kFenceSurvivesRestart, "continues replication from the old primary after a restart of the daemon"},
    {"leaves-out-too-many", Guard::kEnoughPromise, "replaces a primary although the standbys without a promise can confirm its commits"},
    {"names-no-absent-node", Guard::kAbsentAreNamed, "lets a sick primary take its key back, and a standby vote without a fence"},
    {"trusts-older-patroni", Guard::kOlderPatroniIsMinded, "relies on election rules that a node of an older release lacks"},
    {"goes-round-in-circles", Guard::kNoCircles, "replaces one sick primary after the other, although that does not help"},
    {"believes-older-keys", Guard::kKeysOnlyAdvance, "ends a fence because of keys from before that fence"},
    {"fails-over-twice", Guard::kNewPrimaryRests, "replaces a primary while the last election may still run"},
    {"writes-settings-alone", Guard::kSettingsAgreed, "applies its POSTGRES_SETTINGS although another node has different ones"},
    {"clones-beside-another", Guard::kOneCloneAtATime, "clones its database again while another node does the same"},
    {"clones-without-primary", Guard::kCloneNeedsPrimary, "deletes its copy of the database although no primary is known"},
};

}  // namespace

const std::vector<Mutant>& mutants() {
  static const std::vector<Mutant> kAll(std::begin(kMutants), std::end(kMutants));
  return kAll;
}

std::optional<Guard> find_mutant(const std::string& name) {
  const auto found = std::find_if(std::begin(kMutants), std::end(kMutants), [&name](const Mutant& mutant) { return mutant.name == name; });
  return found == std::end(kMutants) ? std::nullopt : std::optional(found->guard);
}

}  // namespace fluxpg::simulation
