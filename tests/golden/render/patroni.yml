scope: "orders-db"
namespace: "/service/"
name: "node-198-18-0-11"
restapi:
  listen: "127.0.0.2:8008"
  connect_address: "198.18.0.11:31001"
  certfile: "/tls/postgres.crt"
  keyfile: "/tls/postgres.key"
  authentication:
    username: "postgres"
    password: "su'per: \"secret\" #1"
ctl:
  cacert: "/tls/postgres-ca.crt"
  certfile: "/tls/postgres.crt"
  keyfile: "/tls/postgres.key"
etcd3:
  hosts:
    - "n-aa:31002"
    - "n-bb:31012"
  protocol: "https"
  cacert: "/tls/ca.crt"
  cert: "/tls/client.crt"
  key: "/tls/client.key"
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 5
    retry_timeout: 5
    synchronous_mode: "quorum"
    maximum_lag_on_failover: 1099511627776
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        wal_level: "replica"
        hot_standby: "on"
        wal_log_hints: "on"
        max_connections: "300"
        max_replication_slots: "300"
        max_wal_senders: "300"
        work_mem: "8MB"
  initdb:
    - encoding: "UTF8"
    - locale: "C.UTF-8"
    - data-checksums
postgresql:
  listen: "127.0.0.1:5432"
  connect_address: "node-198-18-0-11:31000"
  data_dir: "/var/lib/postgresql/data"
  bin_dir: "/usr/lib/postgresql/17/bin"
  pgpass: "/var/lib/postgresql/.pgpass_patroni"
  use_unix_socket: true
  remove_data_directory_on_rewind_failure: true
  custom_conf: "/etc/patroni/postgresql.conf"
  basebackup:
    checkpoint: "fast"
  authentication:
    superuser:
      username: "postgres"
      password: "su'per: \"secret\" #1"
      sslmode: "verify-ca"
      sslrootcert: "/tls/postgres-ca.crt"
      channel_binding: "prefer"
    replication:
      username: "replicator"
      password: "$rep\\lication%{x}"
      sslmode: "verify-ca"
      sslrootcert: "/tls/postgres-ca.crt"
      channel_binding: "require"
      sslnegotiation: "direct"
    rewind:
      username: "rewind"
      password: "$rep\\lication%{x}"
      sslmode: "verify-ca"
      sslrootcert: "/tls/postgres-ca.crt"
      channel_binding: "require"
  parameters:
    unix_socket_directories: "/var/run/postgresql"
    password_encryption: "scram-sha-256"
    ssl: "on"
    ssl_cert_file: "/tls/postgres.crt"
    ssl_key_file: "/tls/postgres.key"
  pg_hba:
    - "local all postgres peer map=fluxpg"
    - "local postgres fluxpg_pool peer map=fluxpg"
    - "local all fluxpg_pool reject"
    - "local all all scram-sha-256"
    - "local replication postgres peer map=fluxpg"
    - "local replication all scram-sha-256"
    - "host all fluxpg_pool all reject"
    - "host all postgres 127.0.0.3/32 reject"
    - "host all postgres 127.0.0.4/32 reject"
    - "host replication replicator all scram-sha-256"
    - "host all all all scram-sha-256"
  pg_ident:
    - "fluxpg root postgres"
    - "fluxpg postgres postgres"
    - "fluxpg haproxy fluxpg_pool"
watchdog:
  mode: "off"
