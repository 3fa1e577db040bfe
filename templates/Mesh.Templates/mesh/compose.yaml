# Runs identical replicas and PostgreSQL on this machine: docker compose up --build --scale node=3
#
# The nodes require no token, because their ports are published only on 127.0.0.1. Before you expose the ports, remove
# MESH_GATEWAY_ANONYMOUS, add your callers to mesh.access.tokens, and change the password of the database.

services:
  node:
    build: .
    depends_on: [database]
    restart: on-failure # a node that loses its cluster exits, and must be restarted
    stop_grace_period: 45s # time for a node to finish its requests and hand over its keys
    environment:
      MESH_CLUSTER_POSTGRES: Host=database;Database=mesh;Username=mesh;Password=mesh # the nodes find each other in this database
      MESH_GATEWAY_ANONYMOUS: "on"
    ports: ["127.0.0.1::8080"] # a free port for each replica; `docker compose ps` shows them

  # Stores the state of all keys. Its port is not published, so only the nodes can reach it.
  database:
    image: postgres:17
    environment: { POSTGRES_USER: mesh, POSTGRES_PASSWORD: mesh }
    volumes: ["state:/var/lib/postgresql/data"]

volumes:
  state:
