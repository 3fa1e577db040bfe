# Recording rules for the dashboard and the alerts. Names follow the Prometheus convention level:metric:operation.
groups:
  - name: mesh-recording
    rules:
      - record: mesh_service:requests:rate1m
        expr: sum by (job, mesh_service, mesh_outcome) (rate(mesh_requests_total[1m]))

      # Every outcome except replied and refused counts as an error. A refusal is a normal answer of the service.
      - record: mesh_service:request_errors:ratio1m
        expr: |
          sum by (job, mesh_service) (rate(mesh_requests_total{mesh_outcome!~"replied|refused"}[1m]))
            / sum by (job, mesh_service) (rate(mesh_requests_total[1m]))

      - record: mesh_service:request_duration_seconds:p50_1m
        expr: histogram_quantile(0.5, sum by (job, mesh_service, le) (rate(mesh_request_duration_seconds_bucket[1m])))

      - record: mesh_service:request_duration_seconds:p99_1m
        expr: histogram_quantile(0.99, sum by (job, mesh_service, le) (rate(mesh_request_duration_seconds_bucket[1m])))

      # Prometheus has no "up" series for a node that pushes its metrics over OTLP. This rule is the equivalent: 1 while the node pushes,
      # and 0 for up to 15 minutes after it has stopped without draining.
      - record: mesh_instance:otlp:up
        expr: |
          (
            group by (job, instance) (last_over_time(mesh_node_draining[75s]))
              or 0 * group by (job, instance) (last_over_time(mesh_node_draining[15m]) == 0)
          ) unless on (job, instance) last_over_time(up[20m])

      # The fraction of the reporting nodes that suspect a peer.
      - record: mesh_peer:suspected:ratio
        expr: |
          sum by (job, mesh_peer) (mesh_peer_state{mesh_state="suspect"} unless on (job, instance) mesh_instance:otlp:up == 0)
            / on (job) group_left () count by (job) (up == 1 or mesh_instance:otlp:up == 1)

      - record: mesh_service:retry_budget_used:ratio
        expr: sum by (job, mesh_service) (mesh_retry_active) / sum by (job, mesh_service) (mesh_retry_limit)
