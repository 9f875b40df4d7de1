# The owner stops the application, makes a backup, and changes `hdd`, which wipes all hosts. The
# cluster returns from the backup by itself, with all rows.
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
expect:
  - {after: wiped, within: 4m, that: [{works: all}, {works: primary}, {health: healthy}, {keeps_its_database: all}]}
never:
  - that: {clusters: "> 2"}
