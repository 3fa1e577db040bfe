# Tests for "promtool test rules". Each alert must fire for its condition, but not too early, and not during normal operation.
rule_files:
  - ../rules/recording.yml
  - ../rules/alerts.yml

evaluation_interval: 5s

tests:
  - name: a node is killed, and comes back
    interval: 5s
    input_series:
      - { series: 'up{job="mesh",instance="node1:8080"}', values: '1x60' }
      - { series: 'up{job="mesh",instance="node3:8080"}', values: '1x11 0x20 1x28' }
    alert_rule_test:
      - { eval_time: 70s, alertname: MeshNodeDown }
      - eval_time: 80s
        alertname: MeshNodeDown
        exp_alerts:
          - exp_labels: { severity: critical, job: mesh, instance: "node3:8080" }
            exp_annotations:
              summary: "node3:8080 does not answer Prometheus"
              description: >-
                The process has stopped, is frozen or is unreachable, or its gateway rejects Prometheus's token. Check whether the process
                runs, and read the end of its log. Event 1000 (NodeEnds) says why it exited: after exit code 70, restart it; after exit code
                78, fix its configuration. The other nodes continue while a quorum (a majority of the voters) is up.
      - { eval_time: 175s, alertname: MeshNodeDown }

  - name: of three nodes that push over OTLP, one is killed and one is stopped
    interval: 30s
    input_series:
      - { series: 'mesh_node_draining{job="shop",instance="node1"}', values: '0x10' }
      - { series: 'mesh_node_draining{job="shop",instance="node2"}', values: '0 0 1' }
      - { series: 'mesh_node_draining{job="shop",instance="node3"}', values: '0 0 0' }
      - { series: 'mesh_peer_state{job="shop",instance="node1",mesh_peer="node3",mesh_state="suspect"}', values: '0 0 0 1x7' }
    promql_expr_test:
      - expr: mesh_peer:suspected:ratio
        eval_time: 160s
        exp_samples: [{ labels: 'mesh_peer:suspected:ratio{job="shop",mesh_peer="node3"}', value: 1 }]
    alert_rule_test:
      - { eval_time: 130s, alertname: MeshNodeDown }
      - eval_time: 160s
        alertname: MeshNodeDown
        exp_alerts:
          - exp_labels: { severity: critical, job: shop, instance: node3 }
            exp_annotations:
              summary: "node3 does not answer Prometheus"
              description: >-
                The process has stopped, is frozen or is unreachable, or its gateway rejects Prometheus's token. Check whether the process
                runs, and read the end of its log. Event 1000 (NodeEnds) says why it exited: after exit code 70, restart it; after exit code
                78, fix its configuration. The other nodes continue while a quorum (a majority of the voters) is up.

  - name: one node alone suspects another, then most do
    interval: 5s
    input_series:
      - { series: 'up{job="mesh",instance="node1:8080"}', values: '1x60' }
      - { series: 'up{job="mesh",instance="node2:8080"}', values: '1x60' }
      - { series: 'up{job="mesh",instance="node3:8080"}', values: '1x60' }
      - { series: 'mesh_peer_state{job="mesh",instance="node1:8080",mesh_peer="node3",mesh_state="suspect"}', values: '0x11 1x48' }
      - { series: 'mesh_peer_state{job="mesh",instance="node2:8080",mesh_peer="node3",mesh_state="suspect"}', values: '0x23 1x36' }
    promql_expr_test:
      - expr: mesh_peer:suspected:ratio * 3
        eval_time: 150s
        exp_samples: [{ labels: '{job="mesh",mesh_peer="node3"}', value: 2 }]
    alert_rule_test:
      - { eval_time: 110s, alertname: MeshNodeSuspect }
      - { eval_time: 130s, alertname: MeshNodeSuspect }
      - eval_time: 145s
        alertname: MeshNodeSuspect
        exp_alerts:
          - exp_labels: { severity: warning, job: mesh, mesh_peer: node3 }
            exp_annotations:
              summary: "node3 is suspect to most nodes"
              description: >-
                Requests for the node's keys go to other nodes, or wait if the service has strict affinity. `pbm mesh doubt` shows which
                nodes suspect it, and why. Lost connections indicate a process or network failure. Unanswered pings indicate a frozen or
                overloaded node.

  - name: what is told by one number
    interval: 5s
    input_series:
      - { series: 'mesh_member_unreachable{job="mesh",instance="node1:8080"}', values: '0x11 1x48' }
      - { series: 'mesh_ring_digests{job="mesh",instance="node1:8080",mesh_service="echo"}', values: '1x11 2x48' }
      - { series: 'mesh_lease_held{job="mesh",instance="node1:8080"}', values: '1x11 0x48' }
      - { series: 'mesh_lease_held{job="mesh",instance="node2:8080"}', values: '0x60' }
      - { series: 'mesh_lease_voters{job="mesh",instance="node1:8080",mesh_voter="silent"}', values: '0x11 1x24 0x24' } # it is back within two minutes
      - { series: 'mesh_node_ready{job="mesh",instance="node1:8080"}', values: '1x11 0x48' }
      - { series: 'mesh_node_ready{job="mesh",instance="node2:8080"}', values: '0x60' }
      - { series: 'mesh_node_draining{job="mesh",instance="node1:8080"}', values: '0x60' }
      - { series: 'mesh_node_draining{job="mesh",instance="node2:8080"}', values: '1x60' }
      - { series: 'mesh_member_count{job="mesh",instance="node1:8080",mesh_status="leaving"}', values: '0x11 1x48' }
      - { series: 'mesh_node_doubt{job="mesh",instance="node1:8080"}', values: '1x11 4x48' }
      - { series: 'mesh_certificate_time_left_seconds{job="mesh",instance="node1:8080",mesh_certificate_use="node",mesh_certificate_name="node1"}', values: '1209700-10x60' }
      - { series: 'mesh_retry_denied_total{job="mesh",instance="node1:8080",mesh_service="echo"}', values: '0x11 1+1x48' }
    promql_expr_test:
      # Evaluation starts at 0 s. After 55 s, no condition has lasted long enough to fire.
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 55s }
      - expr: count by (alertname, instance, mesh_service) (ALERTS{alertstate="firing"})
        eval_time: 180s
        exp_samples:
          - { labels: '{alertname="MeshNodeUnreachable"}', value: 1 }
          - { labels: '{alertname="MeshRingsDisagree",mesh_service="echo"}', value: 1 }
          - { labels: '{alertname="MeshNoLease",instance="node1:8080"}', value: 1 }
          - { labels: '{alertname="MeshNodeNotReady",instance="node1:8080"}', value: 1 }
          - { labels: '{alertname="MeshNodeStarved",instance="node1:8080"}', value: 1 }
          - { labels: '{alertname="MeshNodeDrainsTooLong"}', value: 1 }
          - { labels: '{alertname="MeshCertificateEnds",instance="node1:8080"}', value: 1 }
          - { labels: '{alertname="MeshRetryBudgetUsedUp",mesh_service="echo"}', value: 1 }

  - name: requests fail
    interval: 5s
    input_series:
      - { series: 'mesh_requests_total{job="mesh",instance="node1:8080",mesh_service="echo",mesh_outcome="replied",mesh_reason="none"}', values: '0+90x60' }
      - { series: 'mesh_requests_total{job="mesh",instance="node1:8080",mesh_service="echo",mesh_outcome="unknown",mesh_reason="deadline-exceeded"}', values: '0+10x60' }
      - { series: 'mesh_requests_total{job="mesh",instance="node1:8080",mesh_service="calm",mesh_outcome="replied",mesh_reason="none"}', values: '0+90x60' }
      - { series: 'mesh_requests_total{job="mesh",instance="node1:8080",mesh_service="calm",mesh_outcome="refused",mesh_reason="none"}', values: '0+90x60' }
      # Failures of a rarely used service do not fire the alert.
      - { series: 'mesh_requests_total{job="mesh",instance="node1:8080",mesh_service="rare",mesh_outcome="unknown",mesh_reason="deadline-exceeded"}', values: '0+1x60' }
    promql_expr_test:
      - expr: mesh_service:request_errors:ratio1m
        eval_time: 120s
        exp_samples:
          - { labels: 'mesh_service:request_errors:ratio1m{job="mesh",mesh_service="echo"}', value: 0.1 }
          - { labels: 'mesh_service:request_errors:ratio1m{job="mesh",mesh_service="rare"}', value: 1 }
      - expr: count by (alertname, mesh_service) (ALERTS{alertstate="firing"})
        eval_time: 150s
        exp_samples: [{ labels: '{alertname="MeshErrorRatio",mesh_service="echo"}', value: 1 }]

  - name: a voter stays away, and one node alone finds an upstream's instances suspect, then all nodes do
    interval: 5s
    input_series:
      - { series: 'mesh_lease_voters{job="mesh",instance="node1:8080",mesh_voter="silent"}', values: '0x11 1x120' }
      - { series: 'mesh_lease_voters{job="mesh",instance="node2:8080",mesh_voter="silent"}', values: '0x11 1x120' }
      - { series: 'mesh_upstream_instances{job="mesh",instance="node1:8080",mesh_upstream="shop",mesh_state="healthy"}', values: '2x11 0x120' }
      - { series: 'mesh_upstream_instances{job="mesh",instance="node1:8080",mesh_upstream="shop",mesh_state="suspect"}', values: '0x11 2x120' }
      - { series: 'mesh_upstream_instances{job="mesh",instance="node2:8080",mesh_upstream="shop",mesh_state="healthy"}', values: '2x35 0x96' }
      - { series: 'mesh_upstream_instances{job="mesh",instance="node2:8080",mesh_upstream="shop",mesh_state="suspect"}', values: '0x35 2x96' }
      # An upstream without registered instances does not fire the alert.
      - { series: 'mesh_upstream_instances{job="mesh",instance="node1:8080",mesh_upstream="idle",mesh_state="healthy"}', values: '0x131' }
      - { series: 'mesh_upstream_instances{job="mesh",instance="node1:8080",mesh_upstream="idle",mesh_state="suspect"}', values: '0x131' }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 175s }
      - expr: count by (alertname, mesh_upstream) (ALERTS{alertstate="firing"})
        eval_time: 380s
        exp_samples:
          - { labels: '{alertname="MeshVoterMissing"}', value: 1 }
          - { labels: '{alertname="MeshUpstreamLost",mesh_upstream="shop"}', value: 1 }

  - name: the store is lost, and messages and reminders stay undone
    interval: 5s
    input_series:
      - { series: 'mesh_state_store_up{job="mesh",instance="node1:8080"}', values: '1x11 0x48' }
      - { series: 'mesh_state_store_up{job="mesh",instance="node2:8080"}', values: '1x60' }
      - { series: 'mesh_state_messages{job="mesh",instance="node1:8080",mesh_service="account",mesh_state="parked"}', values: '0x11 2x48' }
      - { series: 'mesh_state_messages{job="mesh",instance="node1:8080",mesh_service="account",mesh_state="waiting"}', values: '500x60' }
      - { series: 'mesh_state_reminders_late{job="mesh",instance="node1:8080",mesh_service="account"}', values: '0x11 7x48' }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 55s }
      - expr: count by (alertname, instance, mesh_service) (ALERTS{alertstate="firing"})
        eval_time: 180s
        exp_samples:
          - { labels: '{alertname="MeshStoreLost",instance="node1:8080"}', value: 1 }
          - { labels: '{alertname="MeshMessagesParked",mesh_service="account"}', value: 1 }
          - { labels: '{alertname="MeshRemindersLate",mesh_service="account"}', value: 1 }

  - name: an alarm on two nodes fires one alert, and an alarm with its own alert fires no second one
    interval: 5s
    input_series:
      - { series: 'mesh_node_alarms{job="mesh",instance="node1:8080",mesh_alarm="workflow-blocked"}', values: '_x12 1x48' }
      - { series: 'mesh_node_alarms{job="mesh",instance="node2:8080",mesh_alarm="workflow-blocked"}', values: '_x12 2x48' }
      - { series: 'mesh_node_alarms{job="mesh",instance="node1:8080",mesh_alarm="store-lost"}', values: '1x60' }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 75s }
      - expr: count by (alertname, mesh_alarm) (ALERTS{alertstate="firing"})
        eval_time: 120s
        exp_samples: [{ labels: '{alertname="MeshAlarm",mesh_alarm="workflow-blocked"}', value: 1 }]

  - name: a lasting backlog fires one alert, and a burst, a fast queue or scheduled instances fire none
    interval: 1m
    input_series:
      - { series: 'mesh_state_messages_age_seconds{job="mesh",instance="node1:8080",mesh_service="mail"}', values: '0+60x20 0x5' }
      - { series: 'mesh_state_messages_age_seconds{job="mesh",instance="node1:8080",mesh_service="burst"}', values: '0+60x9 0x15' }
      - { series: 'mesh_state_messages_age_seconds{job="mesh",instance="node1:8080",mesh_service="fast"}', values: '20x25' }
      - series: 'mesh_workflows_waiting_age_seconds{job="mesh",instance="node1:8080",mesh_service="export",mesh_reason="worker"}'
        values: '0+60x20 0x5'
      - series: 'mesh_workflows_waiting_age_seconds{job="mesh",instance="node2:8080",mesh_service="export",mesh_reason="worker"}'
        values: '0+60x20 0x5'
      - series: 'mesh_workflows_waiting{job="mesh",instance="node1:8080",mesh_service="export",mesh_reason="scheduled"}'
        values: '200000x25'
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 9m }
      - expr: count by (alertname, mesh_service, mesh_reason) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples:
          - { labels: '{alertname="MeshMessageBacklog",mesh_service="mail"}', value: 1 }
          - { labels: '{alertname="MeshWorkflowBacklog",mesh_service="export",mesh_reason="worker"}', value: 1 }
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 22m }
