# An isolated, unlisted voter returns right after the decision to remove it. The remover asks it
# once more before the call, and it stays a member.
runs: [sim]
nodes: 5
lasts: 12m
seeds: 8
kills: [no-last-look]
let: {boss: remover, victim-to-be: other}
faults:
  - {at: 10s, fault: victim-returns-at-decision, on: victim-to-be, for: 3m}
expect:
  - {from: 30s, within: 4m, that: refuted}
  - {from: 6m, within: 6m, that: [{works: all}, {voters: 5}]}
never:
  - that: {removals: "> 0"}
