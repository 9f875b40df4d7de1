# All routers give connections from outside a private source address. That does not admit the
# superuser, and failover and rewind still work.
runs: [real]
hosts: flux
round_trip: 60ms
lasts: 180s
let: {old: primary, stranger: other}
faults:
  - {at: 0s, fault: router-rewrites, on: all}
  - name: tried
    at: 5s
    on: stranger
    to: old
    fault: command
    with: |
      export PGHOST=$1 PGPORT=$HOST_POSTGRES_PORT
      PGPASSWORD=$POSTGRES_PASSWORD psql -U app appdb -c "SELECT 1"
      PGPASSWORD=$POSTGRES_SUPERUSER_PASSWORD psql -U postgres -c "SELECT 1" 2>&1 | grep "pg_hba.conf rejects"
  - {name: gone, after: tried, fault: host-vanishes, on: old, for: 15s}
expect:
  - {after: gone, from: 16s, within: 120s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
