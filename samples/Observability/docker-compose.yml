# Adds Prometheus and Grafana to the three nodes of the repository's docker-compose.yml:
#   docker compose -f docker-compose.yml -f samples/Observability/docker-compose.yml up --build
# Paths are relative to the root of the repository.

# The nodes receive the hash of Prometheus's token, so that scraping still works if you turn off anonymous access.
x-node: &node
  depends_on:
    certificates:
      condition: service_completed_successfully
    prometheus-token:
      condition: service_completed_successfully
  command:
    - --config
    - /app/hocon/node.conf
    - --config
    - /app/hocon/compose.conf
    - --config
    - /certs/operator/operator.conf
    - --config
    - /certs/prometheus/prometheus.conf
  volumes: ["prometheus-token:/certs/prometheus:ro"]

x-confined: &confined
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: on-failure
  pids_limit: 200
  mem_limit: 512m
  cpus: 1

services:
  # Creates a token with the scope mesh.read on the first start. The file is world-readable, because Prometheus runs as another user.
  # Only Prometheus and the nodes also mount this volume.
  prometheus-token:
    <<: *confined
    build:
      context: .
      network: host
    image: mesh
    network_mode: none
    restart: "no"
    tmpfs: "/tmp:rw,noexec,nosuid,nodev,size=16m"
    entrypoint: ["/bin/sh", "-euc"]
    command:
      - |
        [ -e /certs/node/prometheus.token ] || pbm token prometheus --scope mesh.read -d /certs/node
        chmod 755 /certs/node
        chmod 644 /certs/node/prometheus.token
    volumes: ["prometheus-token:/certs/node"]

  node1: *node
  node2: *node
  node3: *node
  worker: *node

  prometheus:
    <<: *confined
    image: prom/prometheus:v2.53.4
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=7d
    volumes:
      - ./samples/Observability/prometheus:/etc/prometheus:ro
      - prometheus-token:/certs/prometheus:ro
      - prometheus:/prometheus
    networks: [cluster, edge]
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    <<: *confined
    image: grafana/grafana:11.6.0
    tmpfs: "/tmp:rw,noexec,nosuid,nodev,size=64m"
    environment:
      # Grafana allows anonymous viewers, because its port is published only on 127.0.0.1.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/mesh/dashboards/mesh.json
    volumes:
      - ./samples/Observability/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./samples/Observability/grafana/dashboards:/var/lib/mesh/dashboards:ro
      - grafana:/var/lib/grafana
    networks: [edge]
    ports: ["127.0.0.1:3000:3000"]
    depends_on: [prometheus]

volumes:
  prometheus-token:
  prometheus:
  grafana:
