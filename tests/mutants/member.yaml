# A node's own etcd.

- name: chosen-by-promise
  what: treats a plan as committed before etcd has committed it
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: if (founder != nullptr && `!committed`)
      becomes: false

- name: copy-starts-etcd
  what: starts etcd although another node uses the same id
  test: supervisor_test DuplicateNode.DoesNotStartEtcdNextToOriginal
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: tick(now, observed, `is_copy`, out);
      becomes: false

- name: unreachable-leads-etcd
  what: stays the leader of etcd although no other node can renew a lease there
  test: supervisor_test EtcdLeader.HandsOverWhileItIsUnreachable
  changes:
    - file: supervisor/core/etcd/member/unreachable_leader.cpp
      text: observed.standing(observed.self()) == Standing::kUnreachable
      becomes: false

- name: restarts-electing-etcd
  what: restarts an etcd without a leader again and again, although no link was cut
  test: supervisor_test LeaderlessEtcd.StaysWithoutACut
  changes:
    - file: supervisor/core/etcd/member/healed_cut.cpp
      text: if (now.boot - reached_since_ < kTimeToElect || `!was_cut_`)
      becomes: false

- name: unreadable-is-fresh
  what: treats unreadable data as no data
  test: supervisor_test Announcement.UnreadableDataIsNotFresh
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: '!observed.host.unreadable.empty()'
      becomes: false
    - file: supervisor/core/observation/observation.cpp
      text: '!host.unreadable.empty()'
      becomes: false

- name: sets-aside-unasked
  what: moves its data aside without a member list that proves its removal
  test: supervisor_test EtcdMemberTest.DataIsKeptWhileMemberIsListed
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: >-
        view.list_is_current(now) && view.list().header.cluster == observed.state.cluster() &&
        !view.find(observed.state.member())
      becomes: true

- name: starts-at-once-on-old-data
  what: starts etcd without checking that no other node uses its id
  test: supervisor_test EtcdMemberTest.ExistingDataWaitsForCheckOfDuplicateId
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: listens_for_copy(now, observed)
      becomes: false

- name: moved-volume-starts-early
  what: shortens the wait for a duplicate id although its address has changed
  test: supervisor_test RestartOfAllNodes.MovedVolumeWaitsInFull
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: '!is_at_first_address(observed)'
      becomes: false

- name: starts-early-beside-running-nodes
  what: shortens that wait although the cluster ran without it
  test: supervisor_test RestartOfAllNodes.NodeBesideRunningOnesWaitsInFull
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: std::ranges::any_of(observed.gossip.members(), runs_postgres)
      becomes: false

- name: starts-early-without-a-list
  what: shortens that wait before it knows where a copy could run
  test: supervisor_test RestartOfAllNodes.NodeWithoutAListWaitsInFull
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: observed.listing.listed(now).empty()
      becomes: false

- name: takes-its-seat-with-an-empty-disk
  what: starts etcd with an empty disk as a member that has voted
  test: supervisor_test EtcdMemberTest.VoterWithoutDataDoesNotStart
  changes:
    - file: supervisor/core/etcd/member/etcd_member.cpp
      text: '!seat->learner || !seat->name.empty()'
      becomes: false

- name: hands-nothing-over
  what: agrees to its removal while it is etcd's leader or PostgreSQL's primary
  changes:
    - file: supervisor/core/etcd/member/leave.cpp
      before: if (observed.postgres.role == PostgresRole::kPrimary) { asks_ = true;
      add: return "";
    - file: supervisor/core/etcd/member/leave.cpp
      text: >-
        if (`observed.postgres.role == PostgresRole::kPrimary`) return enter(now, Stage::kHandsOver,
        observed.state, out);
      becomes: false
