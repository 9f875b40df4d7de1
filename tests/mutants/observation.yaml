# What a node knows of the others.

- name: trusts-unreachable-node
  what: lets a node that nobody reaches vote, confirm commits and lead
  changes:
    - file: supervisor/core/observation/eligibility.cpp
      text: if (`is_unreachable_`)
      becomes: false

- name: one-voter-blames
  what: counts as unreachable on the word of a single voter
  test: supervisor_test EligibilityTest.OneOfTwoWitnessesIsNotEnough
  changes:
    - file: supervisor/core/observation/eligibility.cpp
      text: 2 * blaming > witnesses
      becomes: blaming > 0

- name: cut-link-blames
  what: counts as unreachable because of a link that is cut in both directions
  test: supervisor_test EligibilityTest.CutLinksBlameNobody
  changes:
    - file: supervisor/core/observation/eligibility.cpp
      text: contains(unreached_, first_bytes(voter->info.id))
      becomes: false

- name: standing-flaps
  what: gives up its roles as soon as a port closes, and takes them back as soon as it opens
  test: supervisor_test EligibilityTest.ClosedPortCostsRolesSlowly
  changes:
    - file: supervisor/core/observation/eligibility.cpp
      text: blamed_.length(now.boot) >= kBlameCostsRolesAfter
      becomes: true
    - file: supervisor/core/observation/eligibility.cpp
      before: const bool will_be_alone = flux_decides
      add: is_unreachable_ = is_blamed;

- name: trusts-surplus-node
  what: depends on nodes that Flux is about to remove
  changes:
    - file: supervisor/core/observation/eligibility.cpp
      text: if (`is_surplus_`)
      becomes: false

- name: believes-one-answer
  what: shrinks, or gives up its roles, after one answer of one backend
  test: supervisor_test EligibilityTest.OneBackendMakesNoSurplus
  changes:
    - file: discovery/agreement.cpp
      before: const bool only_one_answers
      add: return true;

- name: last-instance-steps-down
  what: lets the only node that Flux keeps give up its vote for a closed port
  changes:
    - file: supervisor/core/observation/eligibility.cpp
      text: will_be_alone && `observed.votes(observed.self())`
      becomes: false

- name: restart-clears-blame
  what: counts an unreachable standby as eligible after a restart of its daemon
  test: supervisor_test EligibilityTest.RestartOfTheDaemonGivesNoNewTime
  changes:
    - file: supervisor/core/observation/eligibility.cpp
      text: const bool gets_time = observed.state.member() && !`was_blamed_before`;
      becomes: false

- name: twin-starts-patroni
  what: starts Patroni under the name of a live node at the same address
  changes:
    - file: supervisor/core/observation/eligibility.cpp
      text: if (`is_twin_`)
      becomes: false

- name: copy-speaks-for-original
  what: removes a member because a copy of its volume has no etcd
  test: supervisor_test DuplicateNode.CopyWithoutEtcdIsNoSilenceOfOriginal
  changes:
    - file: supervisor/core/observation/observer.cpp
      text: if (`!own`)
      becomes: false

- name: one-answer-unlists
  what: treats an address as unlisted without waiting for the absence window
  changes:
    - file: discovery/listing.cpp
      text: last_good_ - result.since >= window
      becomes: true

- name: one-backend-unlists
  what: treats an address as unlisted if only one backend lacks it
  test: discovery_test Listing.NeedsTwoBackendsIfTwoAnswer
  changes:
    - file: discovery/listing.cpp
      text: result.backends >= result.backends_needed
      becomes: true

- name: unreadable-row-unlists
  what: treats an address as unlisted although a row that cannot be read may be its own
  test: discovery_test Listing.UnreadableRowMayNameAMissingAddress
  changes:
    - file: discovery/listing.cpp
      text: rows > known.unreadable_beside
      becomes: false

- name: gone-despite-unreadable-row
  what: takes a node for gone although a row that cannot be read may be its own
  test: supervisor_test GoneTest.UnreadableRowMayBeItsOwn
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: std::max(silent, observed.listing.perhaps_listed_at(node.address))
      becomes: silent

- name: relays-an-incomplete-list
  what: passes on a list without its unreadable rows
  test: supervisor_test ListRelayTest.AnswerWithUnreadableRowIsNotPassedOn
  changes:
    - file: supervisor/core/observation/list_relay.cpp
      text: good->unreadable > 0
      becomes: false

- name: obeys-another-cluster
  what: accepts answers of another cluster
  test: supervisor_test EtcdView.AnswersOfOtherClusterAreIgnored
  changes:
    - file: supervisor/core/observation/etcd_view.cpp
      text: header.cluster == cluster_
      becomes: true

- name: failed-lookup-unlists
  what: counts a node as unlisted because its name does not resolve
  changes:
    - file: discovery/listing.cpp
      text: '!unresolved_.empty() || !good.unresolved.empty()'
      becomes: false

- name: one-entry-founds
  what: believes that it is the whole cluster if NODES shows it only itself
  changes:
    - file: discovery/node_lookup.cpp
      text: 'const std::size_t least = `untold` ? kBehindOneEntry : expected_;'
      becomes: false

- name: forgets-its-incarnation
  what: restarts with an incarnation that the others have marked dead
  test: supervisor_test RestartedAgent.StartsAboveAllUsedIncarnations
  changes:
    - file: supervisor/core/observation/observer.cpp
      text: next.incarnation_limit = reserve->limit;
      becomes: ''

- name: believes-hearsay-of-life
  what: accepts news from other nodes that a dead node is alive
  test: gossip_core_test GossipNode.OnlyHigherIncarnationRevivesMember
  changes:
    - file: gossip/core/members.cpp
      text: rumor.incarnation > member->info.incarnation
      becomes: >-
        rumor.incarnation > member->info.incarnation || (rumor.state == State::kAlive && rumor.info)

- name: answers-for-former-node
  what: lets its own ping end the probe of a former node at its address, which then never dies
  changes:
    - file: gossip/core/messages.cpp
      before: if (probes_.find(ping.nonce) != nullptr)
      add: probes_.erase(ping.nonce);

- name: copy-answers-for-former-node
  what: lets the answer of a copy of itself end the probe of a former node at its address
  test: gossip_core_test GossipNode.FormerNodeAtOwnAddressDies
  changes:
    - file: gossip/core/messages.cpp
      before: const Probe* const own = probes_.find(ack.nonce);
      add: probes_.erase(ack.nonce);

- name: does-not-refute
  what: does not refute the news that it is dead
  changes:
    - file: gossip/core/members.cpp
      text: rumor.incarnation < self_.incarnation
      becomes: true

- name: sees-two-databases
  what: takes an upgraded database and its predecessor for strangers
  test: upgrade_test Upgrade.BootstrapKeepsTheNewVersionBesideOldData
  changes:
    - file: supervisor/core/observation/observation.cpp
      text: timeline <= node.predecessor->timeline
      becomes: false

- name: retires-newer-data
  what: gives up data of the old version that has gone on after the upgrade
  test: upgrade_test Upgrade.OldDataThatWentOnIsNotReplaced
  changes:
    - file: supervisor/core/observation/observation.cpp
      text: timeline <= node.predecessor->timeline
      becomes: true

- name: tells-news-once
  what: repeats lost news only in the reader's turn
  test: supervisor_test ManyReports.LostNewsIsRepeatedSoon
  changes:
    - file: supervisor/core/view/own_report.cpp
      text: std::clamp(calm_for, kBulletinRepeat, round)
      becomes: round

- name: trusts-dead-author
  what: keeps the bulletins of a dead or unreachable node fresh
  test: supervisor_test ManyReports.GraceEndsWithTheAuthorOrItsLink
  changes:
    - file: supervisor/core/view/cluster_view.cpp
      text: return `author.is_reached` ?
      becomes: true

- name: hears-other-cluster
  what: takes the reports of another cluster that has the same secret
  test: health_test ThreeNodes.NodeOfAnotherClusterHasNoSay
  changes:
    - file: supervisor/core/view/cluster_view.cpp
      text: '!is_ours(author->second.cluster)'
      becomes: false

- name: copy-speaks-for-node
  what: takes a copied volume's report for this node's own
  test: supervisor_test Agent.CopyOfThisNodeCannotSpeakForIt
  changes:
    - file: supervisor/core/agent/inputs.cpp
      text: input.node == view_.self()
      becomes: false

- name: keeps-keys-of-an-old-revision
  what: takes etcd's keys for current, although the revision has changed
  test: supervisor_test EtcdView.UnchangedKeysStayCurrentWithoutAReading
  changes:
    - file: supervisor/core/observation/etcd_view.cpp
      text: "`revision_ == revision_read_` && now.boot - list_asked_"
      becomes: "true"

- name: keeps-keys-with-a-problem
  what: keeps a problem of etcd's keys until somebody writes to etcd
  test: supervisor_test EtcdView.AnswerOfOtherClusterIsForgottenWithoutAChange
  changes:
    - file: supervisor/core/observation/etcd_view.cpp
      text: bindings_complete_ || `!problem_.empty()`
      becomes: "false"

- name: keeps-keys-after-one-reading
  what: never reads which database a new cluster keeps, while nobody writes to etcd
  test: supervisor_test EtcdView.KeptDatabaseIsReadWithoutAFurtherChange
  changes:
    - file: supervisor/core/observation/etcd_view.cpp
      text: "`!is_read_twice_` || !bindings_complete_"
      becomes: "false"

- name: foreign-primary-is-ours
  what: takes the primary of another cluster for its own
  test: supervisor_test IdleStandby.StaysBesideThePrimaryOfAnotherCluster
  changes:
    - file: supervisor/core/observation/observation.cpp
      text: return `!is_foreign` && node.postgres_role
      becomes: "true"

- name: twin-bears-the-name
  what: takes a twin for the node whose name it has
  test: supervisor_test CommitsTest.TwinDoesNotStandInForADeadStandby
  changes:
    - file: supervisor/core/observation/gone.cpp
      text: name && `standing_of(member.info) != Standing::kTwin`
      becomes: "true"

- name: own-report-keeps-its-old-cluster
  what: ignores its own report after a recovery, if it has no etcd data
  test: health_test ThreeNodes.NodesWithoutEtcdDataCountAfterARecovery
  changes:
    - file: supervisor/core/view/cluster_view.cpp
      text: if (`id == self_`)  // its last report
      becomes: "false"
