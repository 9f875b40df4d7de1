# A voter is stopped and stays listed. Each node says what its eviction waits for. When the majority
# is lost, none blames the remover's key.
runs: [sim]
replication: true
lasts: 4m
let: {boss: remover, first: other, second: other}
faults:
  - {at: 1s, fault: planned-stop, on: first}
  - {at: 1m, fault: container-killed, on: second}
expect:
  - {from: 20s, within: 5s, that: {says: "announced a planned stop: waited for 900 s, unless Flux drops it"}}
  - {from: 90s, within: 5s, that: {says: "regaining the majority"}}
never:
  - that: {says: {on: boss, text: "etcdctl del"}}
