# Alert rules for scraping the nodes, or `fluxpgctl metrics --listen`. Give each cluster a job whose name begins with "fluxpg".
groups:
  - name: fluxpg
    rules:
      # A node that is cut off reports 2 while the others work, so the best view counts.
      - alert: FluxpgMajorityLost
        expr: min by (job) (fluxpg_health) == 2
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "The majority is lost, and writes have stopped. Bring nodes back, or see `fluxpgctl recover`."}

      - alert: FluxpgClusterUnreachable
        expr: max by (job) (up{job=~"fluxpg.*"}) == 0 or max by (job) (fluxpg_up) == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "No node sends metrics."}

      - alert: FluxpgNotWritable
        expr: max by (job) (fluxpg_writable) == 0 unless min by (job) (fluxpg_health) == 2
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A new session cannot commit. `fluxpgctl status` says why."}

      - alert: FluxpgPortFails
        expr: fluxpg_port_works == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Port {{ $labels.port }} of {{ or $labels.by $labels.instance }} does not serve the application."}

      - alert: FluxpgCommitsWait
        expr: max by (job) (fluxpg_commits_waiting and fluxpg_health < 2) == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Commits wait until a standby returns."}

      - alert: FluxpgCommitsOnOneDisk
        expr: max by (job) (fluxpg_commits_on_one_disk and fluxpg_health < 2) == 1
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "New commits have no second copy."}

      - alert: FluxpgNodeUnreachable
        expr: (up{job=~"fluxpg.*"} == 0 or fluxpg_up == 0) and on (job) fluxpg_info
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ or $labels.by $labels.instance }} sends no metrics."}

      # Not for a single node, which never survives one.
      - alert: FluxpgNoFailureSurvivable
        expr: >-
          max by (job) (fluxpg_failures_survivable and fluxpg_health == 1) == 0
          and on (job) (count by (job, by) (fluxpg_member_alive) > 1)
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The next failure stops writes."}

      - alert: FluxpgDegraded
        expr: min by (job) (fluxpg_health > 0) unless min by (job) (fluxpg_health) == 2
        for: 30m
        labels: {severity: warning}
        annotations: {summary: "A problem lasts. `fluxpgctl status --all` names it."}

      - alert: FluxpgSlowFailover
        expr: max by (job) (fluxpg_fast_failover and fluxpg_failures_survivable > 0) == 0
        for: 10m
        labels: {severity: info}
        annotations: {summary: "A failover would wait for the leader key to expire. `fluxpgctl status` says why."}

      - alert: FluxpgStandbyLags
        expr: max by (job, member) (fluxpg_member_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.member }} is more than a minute behind the primary."}

      - alert: FluxpgDiskFills
        expr: min by (job, by) (fluxpg_disk_free_bytes / fluxpg_disk_bytes) < 0.2
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Less than a fifth of the disk of {{ $labels.by }} is free."}

      - alert: FluxpgSessionsRunOut
        expr: sum without (state) (fluxpg_sessions) / fluxpg_sessions_max > 0.9
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.by }} uses more than 90 % of max_connections."}

      - alert: FluxpgPoolWaits
        expr: fluxpg_pool_wait_seconds > 5
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "Clients of the pool on {{ $labels.by }} wait for a session."}

      - alert: FluxpgPoolPinned
        expr: fluxpg_pool_pinned_clients >= fluxpg_pool_pinned_clients_limit > 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "The pool on {{ $labels.by }} refuses further advisory locks, temporary tables and LISTEN."}

      - alert: FluxpgTransactionIdsRunOut
        expr: max by (job) (fluxpg_transaction_id_age) > 1e9
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Half of the transaction ids are used. End old transactions and slots, and run VACUUM."}

      - alert: FluxpgBackupOld
        expr: time() - max by (job) (fluxpg_backup_newest_timestamp_seconds) > 2 * max by (job) (fluxpg_backup_interval_seconds)
        for: 1h
        labels: {severity: warning}
        annotations: {summary: "There is no backup, or two were missed."}

      - alert: FluxpgBackupsFail
        expr: max by (job) (fluxpg_backup_problems) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Backups or WAL do not reach the repository. `fluxpgctl status` says why."}
