app_name: 'shop'  # environment
cluster_secret: '***'  # default
evictions: 'enforce'  # default
nodes: ''  # default
advertise_address: '198.19.50.13'  # environment
listen_address: ''  # default
data_dir: '/var/lib/etcd/fluxpg'  # default
status_socket: '/run/fluxpg/status.sock'  # default
hosts_file: '/etc/hosts'  # default
ports:
  postgres: 5432  # default
  patroni: 8008  # default
  etcd_client: 2379  # default
  etcd_peer: 2380  # default
  gossip: 7946  # default
  primary: 5433  # default
  replica: 5434  # default
host_ports:
  postgres: 5432  # default
  patroni: 8008  # default
  etcd_client: 2379  # default
  etcd_peer: 2380  # default
  gossip: 7946  # default
postgres:
  superuser_password: '***'  # environment
  replication_password: '***'  # environment
  trusted_networks: '10.0.0.0/8,100.64.0.0/10,172.16.0.0/12,192.168.0.0/16,198.18.0.0/15'  # default
  database: ''  # default
  user: ''  # default
  password: ''  # default
  initdb_args: ''  # default
  expected_system_id: ''  # default
  import_from: ''  # default
  import_follow: false  # default
  setup_dir: '/docker-entrypoint-initdb.d'  # default
  setup_program: '/usr/local/bin/set-up-database'  # default
  backup_status_file: '/var/run/postgresql/reports/backups.json'  # default
  settings: ''  # default
  check_program: '/usr/local/bin/check-settings'  # default
  synchronous: 'quorum'  # default
  sick_after: 8s  # default
  check_pages_every: 168h  # default
  recovery: 'automatic'  # default
  failover: 'verdict'  # default
  data_dir: '/var/lib/postgresql/data'  # default
  bin_dir: '/usr/lib/postgresql/17/bin'  # default
  major: 17  # environment
  version: ''  # default
  upgrade_after: 3m  # default
  dumps: 'auto'  # default
  dumps_of_flux: ''  # default
  dumps_every: 24h  # default
patroni:
  manage: true  # default
  config_file: '/etc/patroni/patroni.yml'  # default
  user: 'postgres'  # default
haproxy:
  config_file: '/etc/haproxy/servers.cfg'  # default
  socket: '/run/fluxpg/haproxy.sock'  # default
  replica_max_lag: 10s  # default
pool:
  port: 6432  # default
  local_reads: false  # default
etcd:
  data_dir: '/var/lib/etcd/data'  # default
  config_file: '/etc/etcd/etcd.yml'  # default
  tls_dir: '/etc/fluxpg/tls'  # default
  local_address: '127.0.0.1'  # default
  user: 'etcd'  # default
  heartbeat_interval: 100ms  # default
  election_timeout: 1s  # default
  quota_mb: 2048  # default
supervisor:
  socket: '/run/supervisor.sock'  # default
log:
  file: '/var/log/supervisor/updater.out.log'  # /etc/fluxpg/fluxpg.yml:1
  level: 'info'  # default
flux:
  api_url: 'http://198.19.50.2:16127'  # environment
  poll_period: 2s  # /etc/fluxpg/fluxpg.yml:1
  deadline: 8s  # default
  node_host_ip: ''  # default
  hostinfo_url: 'http://fluxnode.service:16101/hostinfo'  # default
listing:
  absence_window: 10s  # /etc/fluxpg/fluxpg.yml:1
  min_absences: 2  # default
  fresh: 5m  # default
  max_addresses: 4096  # default
  max_backends: 256  # default
  memory: 3h  # default
primary:
  on: ''  # default
  move_after: 10m  # default
  move_rest: 6h  # default
metrics:
  port: 9187  # default
alert:
  webhook: ''  # default
  format: ''  # default
  after: 1m  # default
rules:
  target_voters: 5  # default
  expected_nodes: 0  # default
  dead_for_unlisted: 5s  # /etc/fluxpg/fluxpg.yml:1
  dead_for_unlisted_of_many: 30s  # default
  dead_for_listed: 1m  # default
  listed_grace: 15m  # default
  replacement_wait: 5m  # default
  budget: 2  # default
  ballot_bound: 5s  # default
  evidence_wait: 1s  # default
  statement_age: 5s  # default
  silent_etcd_consent: 10m  # default
  ghost_after: 30s  # default
  learner_patience: 10m  # default
  unwell_dwell: 5s  # default
  void_after: 1m  # default
  lease_ttl: 6s  # default
  campaign_step: 1s  # default
  call_deadline: 5s  # default
  founding_step: 3s  # default
  founding_patience: 1m  # default
  identity_wait: 3s  # default
  primary_rest: 30s  # default
  history: 200  # default
  repair_speedup: 1  # default
gossip:
  probe_period: 650ms  # default
  probes_at_once: 2  # default
  probe_timeout: 300ms  # default
  indirect_probes: 3  # default
  suspicion_max: 3s  # default
  suspicion_min: 1s  # default
  sync_period: 20s  # default
  seed_period: 1s  # default
  forget_after: 72h  # default
  late_timer: 250ms  # default
  max_members: 512  # default
  max_rumors_per_message: 8  # default
  max_link_rows_per_message: 4  # default
  max_seeds: 512  # default
  max_pending_probes: 1024  # default
