# The scrape targets and rule files. README.md explains how to adapt this file to your own nodes.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rules/*.yml

scrape_configs:
  - job_name: mesh
    # A token with the scope mesh.read: pbm token prometheus --scope mesh.read
    authorization:
      credentials_file: /certs/prometheus/prometheus.token
    # If mesh.gateway.tls is set, add "scheme: https" and a tls_config with ca_file.
    static_configs:
      - targets: ["node1:8080", "node2:8080", "node3:8080"]
