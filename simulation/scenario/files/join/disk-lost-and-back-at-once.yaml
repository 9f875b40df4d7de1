# A standby returns without its disk before the others have noticed that it was gone. They tell it
# of its former self, at its own address. It must not take itself for a twin of that node for ever.
runs: [sim]
quick: true
kills: [answers-for-former-node]
lasts: 120s
let: {emptied: other}
faults:
  - {at: 5s, fault: disk-lost, on: emptied, for: 200ms}
expect:
  - {from: 6s, within: 114s, that: [{voters: 3}, {voter: emptied}, {works: all}, {not: {keeps_its_data: emptied}}]}
never:
  - that: {removals: "> 1"}
