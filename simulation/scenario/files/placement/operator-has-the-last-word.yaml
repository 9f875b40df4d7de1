# An operator moves the primary away from its clients with patronictl, which takes no turn. It does not move back.
runs: [sim]
replication: true
seeds: 3
lasts: 20m
let: {busy: primary, chosen: other}
faults:
  - {at: 0s, fault: hosts-far-apart}
  - {at: 1s, fault: clients-work, on: busy}
  - {at: 1m, fault: switchover, on: chosen}
expect:
  - {from: 1m, within: 30s, that: {primary: chosen}}
  - {from: 15m, within: 10s, that: {says: {on: chosen, text: "rest after the last switchover"}}}
never:
  - {from: 2m, that: {primary: busy}}
kills: [undoes-patronictl]
