# A node cannot reach its own public address. patronictl works on it nevertheless.
runs: [real]
hosts: flux
round_trip: 60ms
lasts: 150s
let: {boss: primary, own: other}
faults:
  - name: typed
    at: 0s
    on: own
    to: own
    fault: command
    with: |
      if pg_isready -h "$1" -p "$HOST_POSTGRES_PORT" -t 2; then exit 1; fi
      name=node-$(echo "$1" | tr . -)
      PGUSER=postgres PGPASSWORD=$POSTGRES_SUPERUSER_PASSWORD patronictl query -m "$name" -c "SELECT 6 * 7" | grep -x 42
      timeout 40 patronictl restart --force harness "$name" | grep Success
expect:
  - {after: typed, within: 120s, that: [{works: all}, {works: primary}, {health: healthy}]}
never:
  - that: {removals: "> 0"}
  - that: {clusters: "> 1"}
