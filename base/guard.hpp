// Names each safety rule, so that the simulator can show what happens without it.
//
// fluxpg-sim-mutants is compiled with FLUXPG_MUTANTS and can disable one rule. In the daemon,
// holds() is always true, so no real cluster can run without a rule.
#pragma once

#include <cstdint>

namespace fluxpg {

enum class Guard : std::uint8_t {
  kNone,
  // Votes
  kVeto,
  kMajority,
  kOwnList,
  kSignature,
  kVictimsVote,
  kUnwellAbstains,
  kSilentEtcdPatience,
  kCopyIsNoSilence,
  kDeadEtcdIsNoLife,
  kSilenceIsNoIllness,
  kBallotBound,
  kGossipFirst,
  kEtcdAnswersForItself,
  // Decisions
  kOneDecision,
  kCompareAndSwap,
  kLastLook,
  kEtcdLastLook,
  kRemainingAnswer,
  kLearnerLastLook,
  kOpenerRefutes,
  kRefuteBeforeCall,
  kSameKey,
  kReadBack,
  kSameElectorate,
  kCertificateChecked,
  kVoidDelay,
  kVoidAtAll,
  kResume,
  // Remover
  kShadowHoldsNoKey,
  kVictimHoldsNoKey,
  // Planning of membership changes
  kDwellUnlisted,
  kIsolationIsNoSilence,
  kDwellListed,
  kReplacementWaitsLong,
  kPlannedStop,
  kBudget,
  kPause,
  kLearnerInSync,
  kOddVoters,
  kListedJoins,
  kFreshJoins,
  kGhostLearner,
  kStuckLearner,
  kSpare,
  kCutOffHandsOver,
  // Flux API
  kAbsenceWindow,
  kTwoBackends,
  // Bootstrap
  kSilentListedBlocks,
  kListSeenLongEnough,
  kCountsAgree,
  kEverybodyPromises,
  kPromiseKept,
  kPromiseDurable,
  kChosenIsCommitted,
  kStopBeforeHigherRound,
  kClusterIsJoined,
  kLivingDataBlocks,
  kGivenUpForGood,
  kOwnPlanIsWaitedFor,
  kReturningFounders,
  // Bootstrap over existing PostgreSQL data
  kCopyIsKnown,
  kOneDatabaseKept,
  kFurthestLeads,
  kPromiseKeepsDatabase,
  kUnchangedSincePromise,
  kDatabaseIsNamed,
  kFirstStartsAlone,
  // This node's own etcd
  kForeignCluster,
  kRemovedIsListed,
  kIdentityWait,
  kSeatWithoutDisk,
  // Leaving
  kHandsOverFirst,
  kConsentIsSigned,
  kConsentIsNoVote,
  kConsentWithdrawn,
  kOutnumberedStaysDown,
  kUnreadableIsNotFresh,
  kCopyStaysDown,
  // Recovery
  kRecoverAppNamed,
  kRecoverLostOnly,
  kRecoverUnlessTheyLive,
  kRecoverMostAdvanced,
  kSupersededSigned,
  kLivingMajorityStays,
  kMajorityLivesOn,
  kChangeRemembered,
  kReturnedStaysDown,
  kFounderAsksFirst,
  kSurvivorsElect,
  // Recovery without an operator
  kManualRecovery,
  kPauseHoldsRecovery,
  kEndWasSeen,
  kTimeoutIsNoEnd,
  kWitnessWasInTouch,
  kWitnessStaysAwake,
  kReturnUndoesEnd,
  kHeirHasData,
  kHeirHasAllCommits,
  kOneHeir,
  kHeirHasNewestEtcd,
  kNoOtherCluster,
  kLostAreWiped,
  kListedAnswer,
  kOldVotersStaySilent,
  kListIsCurrent,
  kGoneIsReplaced,
  // Repair
  kRepairNeedsMajority,
  kRepairNeedsPrimary,
  kRepairNeedsAllCommits,
  kRepairSparesLeader,
  kRepairSparesWhatWorks,
  kRepairOwnDatabaseOnly,
  kRepairObeysPause,
  kRepairAfterOtherWork,
  kRepairWaitsGrow,
  kRepairCompares,
  kOneRepairAtATime,
  kForgetfulOnlyWatches,
  kHostIsNoDamage,
  kSettingIsNoDamage,
  kFormatIsNoDamage,
  kProgressIsNoDamage,
  kDamageReturns,
  // Gossip
  kIncarnationDurable,
  kOnlySubjectRefutes,
  kSelfDefence,
  // Work that must not be left out
  kEvicts,
  kFounds,
  kPromotes,
  kGuests,
  kVotesByEtcd,
  // Database
  kPatroniEditKept,
  kSetupRunsOnce,
  // Failover
  kPrimaryIsAsked,
  kFenceComesFirst,
  kAllStandbysPromise,
  kHandOverCompares,
  kSyncIsRewritten,
  kFenceIsKept,
  kFenceSurvivesRestart,
  kNewPrimaryRests,
  kSettingsAgreed,
  kOneCloneAtATime,
  kCloneNeedsPrimary,
  kCount,
};

#ifdef FLUXPG_MUTANTS
inline Guard disabled_guard = Guard::kNone;
inline bool holds(Guard guard) { return guard != disabled_guard; }
#else
constexpr bool holds(Guard) { return true; }
#endif

}  // namespace fluxpg
