# An application beside a cluster of three nodes, on one machine. The three passwords come from .env.
x-node: &node
  image: ${FLUXPG_IMAGE:-fluxpg:0.6.0}
  env_file: .env
  environment:
    APP_NAME: visits
    NODES: db1,db2,db3
    POSTGRES_DB: appdb
    POSTGRES_USER: app
  restart: unless-stopped
  stop_grace_period: 100s  # a primary hands over before it stops

services:
  web:
    build: .
    environment:
      # Port 6432 of each node leads to the primary. The driver takes the first node that answers.
      DATABASE_URL: postgresql://app:${POSTGRES_PASSWORD:?write .env first}@db1:6432,db2:6432,db3:6432/appdb?sslmode=require&connect_timeout=5
    ports: ["127.0.0.1:8000:8000"]
    restart: unless-stopped
  db1:
    <<: *node
    volumes: ["postgres-1:/var/lib/postgresql/data", "etcd-1:/var/lib/etcd"]
  db2:
    <<: *node
    volumes: ["postgres-2:/var/lib/postgresql/data", "etcd-2:/var/lib/etcd"]
  db3:
    <<: *node
    volumes: ["postgres-3:/var/lib/postgresql/data", "etcd-3:/var/lib/etcd"]

volumes: {postgres-1: {}, postgres-2: {}, postgres-3: {}, etcd-1: {}, etcd-2: {}, etcd-3: {}}
