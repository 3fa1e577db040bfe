# Runs three nodes and PostgreSQL on this machine: docker compose up --build
#
# The nodes require no token, because their ports are published only on 127.0.0.1. Before you expose the ports, remove
# MESH_GATEWAY_ANONYMOUS, add your callers to mesh.access.tokens, and give the nodes certificates (mesh.tls).

x-node: &node
  build: .
  depends_on: [database]
  restart: on-failure # a node that loses its cluster exits, and must be restarted
  stop_grace_period: 30s # time for a node to finish its requests and hand over its keys

x-environment: &environment
  MESH_SEEDS: node1:4053,node2:4053,node3:4053
  MESH_GATEWAY_ANONYMOUS: "on"
  MESH_STATE_POSTGRES: Host=database;Database=mesh;Username=mesh;Password=mesh

services:
  # Stores the state of all keys. Its port is not published, so only the nodes can reach it.
  database:
    image: postgres:17
    environment: { POSTGRES_USER: mesh, POSTGRES_PASSWORD: mesh }
    volumes: ["state:/var/lib/postgresql/data"]

  node1:
    <<: *node
    hostname: node1
    environment: { <<: *environment, MESH_HOSTNAME: node1 }
    ports: ["127.0.0.1:8081:8080"]

  node2:
    <<: *node
    hostname: node2
    environment: { <<: *environment, MESH_HOSTNAME: node2 }
    ports: ["127.0.0.1:8082:8080"]

  node3:
    <<: *node
    hostname: node3
    environment: { <<: *environment, MESH_HOSTNAME: node3 }
    ports: ["127.0.0.1:8083:8080"]

volumes:
  state:
