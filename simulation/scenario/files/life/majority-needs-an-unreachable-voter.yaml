# A standby's router stops, and the primary is deleted. Both etcd and Patroni need the vote of that
# standby. It lags, because nobody could be elected if it alone had the last commit.
runs: [sim, real]
lasts: 2m
let: {old: primary, hidden: other, last: other}
faults:
  - {at: 1s, fault: router-stops, on: hidden}
  - {name: lags, at: 7s, fault: postgres-cut-off, on: hidden, for: 15s}
  - {name: killed, after: lags, delay: 1s, fault: app-killed, on: old}
expect:
  - {after: killed, within: 60s, that: {primary: last}}
never:
  - that: {primary: hidden}
