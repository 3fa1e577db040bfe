# Runs three branches of the bank and PostgreSQL on this machine: docker compose up --build
#
# Nothing here requires a token or has a secret password, because the ports are published only on 127.0.0.1.
# Do not scale these services. Two containers of one branch would write the same journal.

x-node: &node
  build: { context: ../.., dockerfile: samples/AkkaBank/Dockerfile, network: host }
  depends_on:
    database: { condition: service_healthy }
  restart: on-failure # a node that loses its cluster exits, and must be restarted
  stop_grace_period: 45s # time for a node to finish its requests and hand over its keys

x-settings: &settings
  ConnectionStrings__bank: Host=database;Database=bank;Username=bank;Password=bank
  MESH_GATEWAY_ANONYMOUS: "on"

services:
  north:
    <<: *node
    hostname: north
    environment: { <<: *settings, Branch: north }
    ports: ["127.0.0.1:5111:8080"]

  south:
    <<: *node
    hostname: south
    environment: { <<: *settings, Branch: south }
    ports: ["127.0.0.1:5112:8080"]

  west:
    <<: *node
    hostname: west
    environment: { <<: *settings, Branch: west }
    ports: ["127.0.0.1:5113:8080"]

  database:
    image: postgres:17
    environment: { POSTGRES_USER: bank, POSTGRES_PASSWORD: bank }
    healthcheck: { test: pg_isready --host 127.0.0.1 --username bank, interval: 2s, retries: 60 }
    volumes: ["database:/var/lib/postgresql/data"]

volumes:
  database:
