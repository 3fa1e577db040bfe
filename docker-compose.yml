# To run three nodes on this machine: docker compose up --build
# To add worker nodes, which publish no ports: docker compose up --build --scale worker=2
# This file works with Docker Compose 1.29 and v2.

# Security restrictions for every container. SECURITY.md explains the limits.
x-confined: &confined
  read_only: true
  tmpfs: "/tmp:rw,noexec,nosuid,nodev,size=16m"
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-mesh: &mesh
  <<: *confined
  build:
    context: .
    network: host
  image: mesh

x-node: &node
  <<: *mesh
  command: &command
    - --config
    - /app/hocon/node.conf
    - --config
    - /app/hocon/compose.conf
    - --config
    - /certs/operator/operator.conf # contains the hash of the operator's token
  restart: on-failure
  stop_grace_period: 45s
  pids_limit: 200
  mem_limit: 512m
  cpus: 1
  depends_on:
    certificates:
      condition: service_completed_successfully
    database:
      condition: service_started # the nodes wait until the database accepts connections
  healthcheck:
    test: ["CMD", "dotnet", "/app/Mesh.Node.dll", "--health", "http://127.0.0.1:8080/health/ready"]
    interval: 5s
    timeout: 10s
    start_period: 20s
    retries: 3

# The gateway and pbm listen on all interfaces of the container. An unpublished port is reachable only from the container's networks.
# The gateway allows anonymous access, because this file publishes the ports only on the host's loopback address. Before you publish the
# gateway on another address, remove MESH_GATEWAY_ANONYMOUS and list the callers in mesh.access.tokens.
x-environment: &environment
  MESH_SEEDS: node1:4053,node2:4053,node3:4053
  MESH_GATEWAY_HOST: 0.0.0.0
  MESH_GATEWAY_ANONYMOUS: "on"
  MESH_PBM_HOST: 0.0.0.0
  MESH_TLS_DIRECTORY: /certs/node
  MESH_STATE_POSTGRES: >-
    Host=database;Database=mesh;Username=mesh;Passfile=/certs/node/pgpass;
    SSL Mode=VerifyFull;Root Certificate=/certs/node/ca.pem;GSS Encryption Mode=Disable
  PBM_CERTIFICATE: /certs/operator/operator.pem
  PBM_TOKEN_FILE: /certs/operator/operator.token

services:
  # On the first run, creates the cluster's certificate authority (CA), the certificates, the operator's token and the database password.
  # Each later `up` renews the certificates that expire within 30 days. No other container has the CA's private key.
  certificates:
    <<: *mesh
    network_mode: none
    pids_limit: 100
    mem_limit: 128m
    cpus: 1
    restart: "no"
    entrypoint: ["/bin/sh", "-euc"]
    command:
      - |
        issue() { pbm certs node "$$@" -d /certs/authority --keep 30; }
        [ -e /certs/authority/ca.pem ] || pbm certs init -d /certs/authority
        for node in node1 node2 node3; do issue "$$node" --to "/certs/$$node"; done
        issue 'worker-*' --to /certs/worker
        issue operator --role operator --to /certs/operator
        [ -e /certs/operator/operator.token ] || pbm token operator --scope mesh.operator -d /certs/operator
        issue database --role database --host database --to /certs/database
        umask 077
        [ -e /certs/database/password ] || od -An -tx1 -N24 /dev/urandom | tr -d ' \n' >/certs/database/password
        for node in node1 node2 node3 worker; do
          [ -e "/certs/$$node/pgpass" ] || echo "database:*:mesh:mesh:$$(cat /certs/database/password)" >"/certs/$$node/pgpass"
        done
    volumes:
      - authority:/certs/authority
      - node1:/certs/node1
      - node2:/certs/node2
      - node3:/certs/node3
      - worker:/certs/worker
      - operator:/certs/operator
      - database:/certs/database

  # Stores the state of all keys. Only the nodes can connect to the database, and they use TLS. The health check tells PostgreSQL to
  # reload its certificate after a renewal.
  database:
    <<: *confined
    image: postgres:17
    user: "1654"
    command: ["postgres", "-cssl=on", "-cssl_cert_file=/certs/database/database.pem", "-cssl_key_file=/certs/database/database.key"]
    tmpfs: ["/tmp:rw,noexec,nosuid,nodev,size=16m", "/var/run/postgresql:rw,noexec,nosuid,nodev,size=1m"]
    restart: on-failure
    stop_signal: SIGINT # fast shutdown: PostgreSQL closes its connections instead of waiting for clients
    pids_limit: 200
    mem_limit: 512m
    cpus: 1
    depends_on:
      certificates:
        condition: service_completed_successfully
    environment:
      POSTGRES_USER: mesh
      POSTGRES_PASSWORD_FILE: /certs/database/password
      PGDATA: /var/lib/postgresql/data/mesh # a subdirectory, because another user owns the root of the volume
    healthcheck:
      test:
        - CMD-SHELL
        - |
          [ /tmp/read -nt /certs/database/database.pem ] || { touch /tmp/read && kill -HUP 1; }
          /usr/lib/postgresql/*/bin/pg_isready --quiet --username mesh
      interval: 30s
      timeout: 3s
      start_period: 20s
      retries: 3
    volumes: ["database:/certs/database:ro", "state:/var/lib/postgresql/data"]
    networks: [cluster]

  node1:
    <<: *node
    hostname: node1
    environment: { <<: *environment, MESH_NODE_NAME: node1, MESH_HOSTNAME: node1 }
    volumes: ["node1:/certs/node:ro", "operator:/certs/operator:ro"]
    networks: [cluster, edge]
    ports: ["127.0.0.1:8081:8080", "127.0.0.1:9111:9110"]

  node2:
    <<: *node
    hostname: node2
    environment: { <<: *environment, MESH_NODE_NAME: node2, MESH_HOSTNAME: node2 }
    volumes: ["node2:/certs/node:ro", "operator:/certs/operator:ro"]
    networks: [cluster, edge]
    ports: ["127.0.0.1:8082:8080", "127.0.0.1:9112:9110"]

  node3:
    <<: *node
    hostname: node3
    environment: { <<: *environment, MESH_NODE_NAME: node3, MESH_HOSTNAME: node3 }
    volumes: ["node3:/certs/node:ro", "operator:/certs/operator:ro"]
    networks: [cluster, edge]
    ports: ["127.0.0.1:8083:8080", "127.0.0.1:9113:9110"]

  # Each worker is named worker-ID, where ID is the container ID. The other nodes use that ID as the worker's host name. All workers share
  # one certificate for worker-*. Anyone who obtains that certificate can impersonate any worker, but not node1, node2 or node3.
  worker:
    <<: *node
    entrypoint: ["/bin/sh", "-c", "MESH_NODE_NAME=worker-$$HOSTNAME exec dotnet /app/Mesh.Node.dll \"$$@\"", "worker"]
    command: *command
    environment:
      <<: *environment
      MESH_TLS_CERTIFICATE: /certs/node/worker.pem
      MESH_TLS_KEY: /certs/node/worker.key
    volumes: ["worker:/certs/node:ro", "operator:/certs/operator:ro"]
    networks: [cluster]
    deploy:
      replicas: 0

# `cluster` is the internal network of the nodes and the database. It has no outside access, and cannot publish ports.
# `edge` carries the traffic of the published ports.
networks:
  cluster:
    internal: true
  edge:

volumes:
  authority:
  node1:
  node2:
  node3:
  worker:
  operator:
  database:
  state:
