# One node of a fluxpg cluster. This file and .env are the same on every host; `fluxpgctl init --nodes` writes both.
#   docker-compose up -d                   starts the node, or applies a changed .env
#   docker exec fluxpg fluxpgctl status
# The volumes are named after this folder, so do not rename it.
services:
  pg:
    image: ${FLUXPG_IMAGE:?copy .env into this folder}
    container_name: fluxpg
    env_file: .env
    environment:
      PGPORT: ${POSTGRES_PORT:-5432}  # for psql in `docker exec`
    ports:
      # For the other nodes. IPv4 only, because Docker makes IPv6 clients look as if they came from this host.
      - "0.0.0.0:${POSTGRES_PORT:-5432}:${POSTGRES_PORT:-5432}"
      - "0.0.0.0:${PATRONI_API_PORT:-8008}:${PATRONI_API_PORT:-8008}"
      - "0.0.0.0:${ETCD_CLIENT_PORT:-2379}:${ETCD_CLIENT_PORT:-2379}"
      - "0.0.0.0:${ETCD_PEER_PORT:-2380}:${ETCD_PEER_PORT:-2380}"
      - "0.0.0.0:${GOSSIP_PORT:-7946}:${GOSSIP_PORT:-7946}"
      # For programs on this host. For other machines, set PUBLISH_ON=0.0.0.0 and TRUSTED_NETWORKS in .env.
      - "${PUBLISH_ON:-127.0.0.1}:${PRIMARY_PORT:-5433}:${PRIMARY_PORT:-5433}"
      - "${PUBLISH_ON:-127.0.0.1}:${REPLICA_PORT:-5434}:${REPLICA_PORT:-5434}"
      - "${PUBLISH_ON:-127.0.0.1}:${POOL_PORT:-6432}:${POOL_PORT:-6432}"
      # Change this one together with METRICS_PORT. That may be 0, which Docker would refuse.
      - "${PUBLISH_ON:-127.0.0.1}:${PUBLISHED_METRICS_PORT:-9187}:${PUBLISHED_METRICS_PORT:-9187}"
    restart: unless-stopped
    stop_grace_period: 100s  # a primary hands over before it stops
    volumes: ["postgres:/var/lib/postgresql/data", "etcd:/var/lib/etcd"]
    logging:
      driver: json-file
      options: {max-size: 10m, max-file: "3"}

volumes:
  postgres:
  etcd:
