# The primary's host restarts the app under load. PostgreSQL stops cleanly within the 10 s, and
# another node takes over.
runs: [real]
hosts: flux
round_trip: 60ms
database: 100MB
lasts: 150s
let: {old: primary}
faults:
  - {name: load, at: 0s, fault: pgbench, on: all}
  - {name: event, after: load, at: 10s, fault: app-restarted, on: old}
  - after: event
    on: old
    fault: command
    with: |
      grep -E '(stopped|exited): patroni' /var/log/supervisor/supervisord.log | tail -n 1 | grep 'exit status 0'
expect:
  - {after: event, within: 20s, that: [{works: primary}, {not: {primary: old}}]}
  - {after: event, within: 120s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
