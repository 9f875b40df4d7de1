# One standby gets its packets 150 ms late, and is then cut off. The other one confirms the commits,
# so the late one lacks rows. No read at its node is old.
runs: [real]
variables: [LOCAL_READS=on]
lasts: 50s
let: {boss: primary, late: other}
faults:
  - {at: 10s, fault: bad-links, on: late, for: 12s}
  - {at: 25s, fault: host-cut-off, on: late, for: 5s}
expect:
  - {from: 31s, within: 19s, that: [{works: all}, {primary: boss}]}
never:
  - that: {removals: "> 0"}
