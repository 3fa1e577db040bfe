# Runs identical replicas and PostgreSQL on this machine. Any number of replicas is safe:
#   docker compose -f deploy/compose/compose.yaml up --build --scale node=3
#
# The gateways require no token, because their ports are published only on 127.0.0.1. Before you expose the ports, remove
# MESH_GATEWAY_ANONYMOUS, list your callers in mesh.access.tokens, and change the password of the database.

services:
  node:
    build: { context: ../.., network: host }
    image: mesh
    depends_on: [database] # a node waits until the database accepts connections
    restart: on-failure # a node that loses its cluster exits, and must be restarted
    stop_grace_period: 45s # time for a node to finish its requests and hand over its keys
    read_only: true
    tmpfs: "/tmp:rw,noexec,nosuid,nodev,size=16m"
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    environment:
      MESH_CLUSTER_POSTGRES: Host=database;Database=mesh;Username=mesh;Password=mesh
      MESH_GATEWAY_HOST: 0.0.0.0
      MESH_GATEWAY_ANONYMOUS: "on"
    ports: ["127.0.0.1::8080"] # a free port for each replica; `docker compose ps` shows them

  # Its port is not published, so only the nodes can reach it.
  database:
    image: postgres:17
    restart: on-failure
    environment: { POSTGRES_USER: mesh, POSTGRES_PASSWORD: mesh }
    volumes: ["state:/var/lib/postgresql/data"]

volumes:
  state:
