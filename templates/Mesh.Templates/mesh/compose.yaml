# Three nodes on this machine: docker compose up --build
#
# Their ports are published on 127.0.0.1 alone, and that is why nobody is asked for a token. Before others can reach them, take
# MESH_GATEWAY_ANONYMOUS out, name callers in mesh.access.tokens, and give the nodes certificates (mesh.tls).

x-node: &node
  build: .
  depends_on: [database]
  restart: on-failure # a node that has lost its cluster ends, to be started again
  stop_grace_period: 30s # a node finishes its work, and hands its keys over

x-environment: &environment
  MESH_SEEDS: node1:4053,node2:4053,node3:4053
  MESH_GATEWAY_ANONYMOUS: "on"
  MESH_STATE_POSTGRES: Host=database;Database=mesh;Username=mesh;Password=mesh

services:
  # Keeps the state of all keys. Nobody but the nodes reaches it.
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
