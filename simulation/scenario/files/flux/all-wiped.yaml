# The owner stops the application, makes a backup, and changes `hdd`, which wipes all hosts. The
# cluster returns from the backup by itself, with all rows. It says so until the owner has seen it.
runs: [real]
hosts: flux
backups: true
quick: true
lasts: 6m
let: {boss: primary}
faults:
  - {at: 0s, fault: clients-cut-off}
  - {name: saved, at: 1s, fault: command, with: fluxpgctl backup now, on: boss}
  - {name: wiped, after: saved, fault: app-wiped, on: all, for: 1s}
  # Until the restore has ended, the nodes would write the key again.
  - {name: seen, when: [{says: went on from its backups}, {works: primary}, {keeps_its_database: all}],
     fault: command, with: etcdctl del --prefix /fluxpg/harness/recoveries/, on: boss}
expect:
  - {after: wiped, within: 4m, that: [{works: all}, {works: primary}, {health: healthy}, {keeps_its_database: all}]}
  - {after: seen, within: 1m, that: {health: healthy}}
never:
  - that: {clusters: "> 2"}
