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
    # The node sees its own address and those of its clients, and the host's firewall applies.
    network_mode: host
    restart: unless-stopped
    stop_grace_period: 100s  # a primary hands over before it stops
    volumes: ["postgres:/var/lib/postgresql/data", "etcd:/var/lib/etcd"]
    logging:
      driver: json-file
      options: {max-size: 10m, max-file: "3"}

volumes:
  postgres:
  etcd:
