# Adds two HTTP services, one in .NET and one in Python, behind the three nodes of the repository's docker-compose.yml:
#   docker compose -f docker-compose.yml -f samples/HttpServices/docker-compose.yml up --build
# Paths are relative to the root of the repository.

x-node: &node
  command:
    - --config
    - /app/hocon/node.conf
    - --config
    - /app/hocon/compose.conf
    - --config
    - /certs/operator/operator.conf
    - --config
    - /etc/mesh/mesh.conf
  volumes: ["./samples/HttpServices/mesh.conf:/etc/mesh/mesh.conf:ro"]

# The services need no certificates. Nodes call them over plain HTTP, and they call a node's gateway over plain HTTP.
x-service: &service
  read_only: true
  tmpfs: "/tmp:rw,noexec,nosuid,nodev,size=16m"
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  pids_limit: 100
  mem_limit: 256m
  cpus: 1
  networks: [edge]

x-orders: &orders
  <<: *service
  build:
    context: samples/HttpServices/Orders
    network: host
  image: mesh-sample-orders

x-prices: &prices
  <<: *service
  build: samples/HttpServices/prices
  image: mesh-sample-prices

services:
  node1: *node

  node2: *node

  node3: *node

  orders1:
    <<: *orders
    environment: { MESH_PROXY: "http://node1:8080", INSTANCE: orders1 }

  orders2:
    <<: *orders
    environment: { MESH_PROXY: "http://node2:8080", INSTANCE: orders2 }

  prices1: *prices

  prices2: *prices
