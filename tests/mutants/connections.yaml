# The end of dead connections.

- name: waits-for-ignored-data
  what: keeps a connection whose data is never acknowledged
  test: health_test DeadConnections.IgnoreDataOrProbes
  changes:
    - file: base/tcp_silence.cpp
      text: silence.unacknowledged && was_asked_again && had_time
      becomes: false

- name: waits-for-ignored-probes
  what: keeps a connection whose probes are never answered
  test: health_test DeadConnections.IgnoreDataOrProbes
  changes:
    - file: base/tcp_silence.cpp
      text: silence.unanswered_probes > kMostProbes
      becomes: false

- name: slow-link-is-dead
  what: ends a connection whose data takes more than half a second
  test: health_test DeadConnections.SlowLinkIsNone
  changes:
    - file: base/tcp_silence.cpp
      text: silence.heard_ago < kLongestTcpSilence
      becomes: false

- name: slow-reader-is-dead
  what: ends a silent connection although its peer has answered each probe
  test: health_test DeadConnections.SlowReaderIsNone
  changes:
    - file: base/tcp_silence.cpp
      text: silence.unanswered_probes > kMostProbes
      becomes: true

- name: refused-data-is-ignored-data
  what: ends a connection whose peer has answered that it has no room
  test: health_test DeadConnections.SlowReaderIsNone
  changes:
    - file: base/tcp_silence.cpp
      text: silence.sent_ago + kAnswerTakes < silence.heard_ago
      becomes: true

- name: answer-gets-no-time
  what: ends a slow reader's connection while the kernel repeats data
  test: health_test DeadConnections.SlowReaderIsNone
  changes:
    - file: base/tcp_silence.cpp
      text: silence.sent_ago >= kAnswerTakes
      becomes: true

- name: ends-connections-of-others
  what: asks the pool to end the connections of etcd and Patroni
  test: health_test DeadConnections.OfOtherProgramsAreLeftToThem
  changes:
    - file: supervisor/core/postgres/routing/pool.cpp
      text: each.owner == TcpConnection::Owner::kOther
      becomes: false

- name: waits-for-silent-node
  what: keeps the stalled connection of a node that has vanished
  test: health_test DeadConnections.NodeMustTalkOnSomeConnection
  changes:
    - file: supervisor/core/postgres/routing/pool.cpp
      text: silent_nodes.contains(each.peer.address)
      becomes: false
