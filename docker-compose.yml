# A local cluster of three nodes and a mock of the Flux API. On Flux itself this file is not used: there each node is a container of its own.
#   docker-compose up -d --build                                     after `cp .env.example .env`; or docker/up, which does everything
#   docker-compose --profile scale up -d postgres-cluster-4          a fourth node: see docs/start/getting-started.md

# The ports are open to this machine alone. For other machines, delete "127.0.0.1:".

x-environment: &environment
  FLUX_API_URL: ${FLUX_API_URL:-http://198.18.0.2:16127}
  PGPORT: ${POSTGRES_PORT:-5432}  # for psql in `docker exec`

x-labels: &labels {fluxpg: local-cluster}  # by which .ci/run finds leftovers

x-node: &node
  image: fluxpg:latest
  labels: *labels
  env_file: .env
  restart: unless-stopped
  stop_grace_period: 100s  # fluxpgd 10 + Patroni 70 + etcd and the proxies (docker/image/supervisord.conf)
  depends_on: [mock-flux-api]
  logging: &logging
    driver: json-file
    options: {max-size: 10m, max-file: "3"}

services:
  postgres-cluster:
    <<: *node
    environment: {<<: *environment, ADVERTISE_ADDRESS: 198.18.0.11}
    networks: {cluster: {ipv4_address: 198.18.0.11, aliases: [nodes]}}
    ports: ["127.0.0.1:${POSTGRES_PORT:-5432}:${POSTGRES_PORT:-5432}", "127.0.0.1:${PATRONI_API_PORT:-8008}:${PATRONI_API_PORT:-8008}"]
    volumes: ["postgres-1:/var/lib/postgresql/data", "etcd-1:/var/lib/etcd"]

  postgres-cluster-2:
    <<: *node
    environment: {<<: *environment, ADVERTISE_ADDRESS: 198.18.0.12}
    networks: {cluster: {ipv4_address: 198.18.0.12, aliases: [nodes]}}
    ports: ["127.0.0.1:${NODE2_POSTGRES_PORT:-5442}:${POSTGRES_PORT:-5432}", "127.0.0.1:${NODE2_PATRONI_API_PORT:-8009}:${PATRONI_API_PORT:-8008}"]
    volumes: ["postgres-2:/var/lib/postgresql/data", "etcd-2:/var/lib/etcd"]

  postgres-cluster-3:
    <<: *node
    environment: {<<: *environment, ADVERTISE_ADDRESS: 198.18.0.13}
    networks: {cluster: {ipv4_address: 198.18.0.13, aliases: [nodes]}}
    ports: ["127.0.0.1:${NODE3_POSTGRES_PORT:-5443}:${POSTGRES_PORT:-5432}", "127.0.0.1:${NODE3_PATRONI_API_PORT:-8010}:${PATRONI_API_PORT:-8008}"]
    volumes: ["postgres-3:/var/lib/postgresql/data", "etcd-3:/var/lib/etcd"]

  postgres-cluster-4:
    <<: *node
    profiles: [scale]
    environment: {<<: *environment, ADVERTISE_ADDRESS: 198.18.0.14}
    networks: {cluster: {ipv4_address: 198.18.0.14, aliases: [nodes]}}
    ports: ["127.0.0.1:${NODE4_POSTGRES_PORT:-5444}:${POSTGRES_PORT:-5432}", "127.0.0.1:${NODE4_PATRONI_API_PORT:-8011}:${PATRONI_API_PORT:-8008}"]
    volumes: ["postgres-4:/var/lib/postgresql/data", "etcd-4:/var/lib/etcd"]

  # One address for applications: PRIMARY_PORT always leads to the primary, REPLICA_PORT to a replica, POOL_PORT to a pool.
  pg:
    image: fluxpg:latest
    labels: *labels
    env_file: .env
    restart: unless-stopped
    stop_grace_period: 2s
    depends_on: [mock-flux-api]
    logging: *logging
    environment: {POSTGRES_PORT: "${POSTGRES_PORT:-5432}", PATRONI_API_PORT: "${PATRONI_API_PORT:-8008}", POOL_PORT: "${POOL_PORT:-6432}",
                  REPLICA_PORT: "${REPLICA_PORT:-5434}"}
    command: [haproxy, -db, -f, /etc/haproxy/haproxy.cfg, -f, /etc/haproxy/gateway.cfg]
    healthcheck: {test: [CMD, pg_isready, -q, -h, 127.0.0.1, -p, "5433"], interval: 10s}
    networks: {cluster: {ipv4_address: 198.18.0.3}}
    ports: ["127.0.0.1:${PRIMARY_PORT:-5433}:5433", "127.0.0.1:${REPLICA_PORT:-5434}:5434", "127.0.0.1:${POOL_PORT:-6432}:6432"]

  # The one service that builds: every other one waits for it, so the image is there when they start.
  mock-flux-api:
    image: fluxpg:latest
    build:
      context: .
      dockerfile: docker/Dockerfile
      args: {PG_MAJOR: "${PG_MAJOR:-17}", PG_MAJORS: "${PG_MAJORS:-}", EXTRA_PACKAGES: "${EXTRA_PACKAGES:-}",
             # Unlike docker/up, Compose cannot build again if our patches do not fit a newer version.
             TESTED_SOURCES: "patroni,pgbackrest,pgbouncer,supervisor,${TESTED_SOURCES:-}"}
    labels: *labels
    user: nobody
    restart: unless-stopped
    stop_grace_period: 2s
    logging: *logging
    environment:
      STATE: >-
        {"apps": {"${APP_NAME:-myapp-postgres}": {"instances": 3,
        "rows": [{"ip": "198.18.0.11:16127"}, {"ip": "198.18.0.12:16127"}, {"ip": "198.18.0.13:16127"}]}}}
    healthcheck: {disable: true}
    command: [sh, -c, 'printf %s "$$STATE" > /tmp/state.json && exec mock-flux-api --listen 0.0.0.0:16127 --state /tmp/state.json']
    networks: {cluster: {ipv4_address: 198.18.0.2}}
    ports: ["127.0.0.1:${MOCK_FLUX_API_PORT:-16127}:16127"]

networks:
  cluster:
    labels: *labels
    ipam:
      config: [{subnet: 198.18.0.0/24}]

volumes:
  postgres-1:
  etcd-1:
  postgres-2:
  etcd-2:
  postgres-3:
  etcd-3:
  postgres-4:
  etcd-4:
