# The description of each alert says what to do. Severity critical: callers are affected, or soon will be. Warning: investigate today.
groups:
  - name: mesh-alerts
    rules:
      - alert: MeshNodeDown
        expr: up{job="mesh"} == 0 or mesh_instance:otlp:up == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          description: >-
            The process has stopped, is frozen or is unreachable, or its gateway rejects Prometheus's token. Check whether the process runs,
            and read the end of its log. Event 1000 (NodeEnds) says why it exited: after exit code 70, restart it; after exit code 78, fix
            its configuration. The other nodes continue while a quorum (a majority of the voters) is up.

      - alert: MeshNodeSuspect
        expr: mesh_peer:suspected:ratio > 0.5
        for: 15s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.mesh_peer }} is suspect to most nodes"
          description: >-
            Requests for the node's keys go to other nodes, or wait if the service has strict affinity. `pbm mesh doubt` shows which nodes
            suspect it, and why. Lost connections indicate a process or network failure. Unanswered pings indicate a frozen or overloaded
            node.

      - alert: MeshNodeUnreachable
        expr: max by (job) (mesh_member_unreachable) > 0
        for: 20s
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} cluster members are unreachable"
          description: >-
            The cluster removes the side with fewer voters after 7 s. If members stay unreachable for longer, neither side can decide.
            `pbm cluster show --unreachable` lists them. Repair the network, or start the nodes. Use `pbm cluster down -a ADDRESS` only for
            machines that are certainly off.

      - alert: MeshRingsDisagree
        expr: max by (job, mesh_service) (mesh_ring_digests) > 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Nodes disagree about the hash ring of {{ $labels.mesh_service }}"
          description: >-
            A key may have two owners. `pbm mesh services` shows which nodes agree, and log event 1211 names the node that differs. Check
            that this node receives gossip (control port 4053) and has the same `mesh.ring` settings. Restart the node if it keeps
            disagreeing.

      - alert: MeshNoLease
        expr: mesh_lease_held == 0 and on (job, instance) mesh_node_draining == 0
        for: 5s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no lease"
          description: >-
            The node cannot reach a quorum (a majority of the voters). It suspends services with strict affinity, and exits with code 70
            after 15 s. If one node is affected, check its network. If all nodes are affected, start the missing voters.

      - alert: MeshVoterMissing
        expr: max by (job) (mesh_lease_voters{mesh_voter="silent"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} voters have been missing for five minutes"
          description: >-
            The cluster still works, but losing another voter may cost the quorum, which stops all stateful services and keyed actors. Log
            event 1302 names each missing voter, how long it has been missing, and the current address of its node. Start the voter at its
            address in `mesh.node.seeds`.

      - alert: MeshNodeNotReady
        expr: mesh_node_ready == 0 and on (job, instance) mesh_node_draining == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not accept requests"
          description: "The node has not been ready for a minute. GET /health/ready on the node shows which check fails, and why."

      - alert: MeshCertificateEnds
        expr: mesh_certificate_time_left_seconds < 14 * 24 * 3600
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.mesh_certificate_use }} certificate {{ $labels.mesh_certificate_name }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: >-
            After the certificate expires, nodes refuse connections to each other. `pbm certs node NAME` issues a new node certificate,
            which nodes load automatically. For a certificate authority, `pbm certs rotate` lists the steps. The gateway reloads its
            certificate on SIGHUP.

      - alert: MeshErrorRatio
        expr: |
          mesh_service:request_errors:ratio1m > 0.05
            and on (job, mesh_service) sum by (job, mesh_service) (mesh_service:requests:rate1m) > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests for {{ $labels.mesh_service }} fail"
          description: >-
            Check the outcome of the failures. handler-failed means that the service threw an exception (see log event 1600). rejected
            usually means overload or a draining node. unknown means lost or slow nodes. unreachable means a lost quorum, or that no node is
            available.

      - alert: MeshRetryBudgetUsedUp
        expr: sum by (job, mesh_service) (rate(mesh_retry_denied_total[1m])) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The retry budget of {{ $labels.mesh_service }} is exhausted"
          description: >-
            So many requests fail that retries would only add load, so callers receive the failures. Find the cause by outcome and by node
            before you raise `mesh.requests.retry.budget`.

      - alert: MeshUpstreamLost
        expr: |
          max by (job, mesh_upstream) (mesh_upstream_instances{mesh_state="healthy"}) == 0
            and on (job, mesh_upstream) max by (job, mesh_upstream) (mesh_upstream_instances{mesh_state="suspect"}) > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "No instance of {{ $labels.mesh_upstream }} is healthy"
          description: >-
            Nodes still try the suspect instances, because one of them may answer. `pbm mesh upstreams {{ $labels.mesh_upstream }}` shows
            why each instance is suspect: a failed health check, errors, or no connection.

      - alert: MeshNodeStarved
        expr: mesh_node_doubt > 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is starved of CPU time or threads"
          description: >-
            The thread pool, the CPU or the garbage collector is delaying the node, so it also detects failures of other nodes more slowly.
            mesh_node_lag_seconds shows the cause. Check first for handlers that block threads, and then for too few processors.

      # This uses the metrics of the other nodes, because a leaving node no longer answers Prometheus.
      - alert: MeshNodeDrainsTooLong
        expr: max by (job) (mesh_member_count{mesh_status=~"leaving|exiting"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A node has been leaving for more than a minute"
          description: >-
            Leaving normally takes seconds after the node's requests have ended. `pbm cluster show` names the node. A member that is
            unreachable or receives no gossip blocks the departure, so fix that member. If the leaving node's process has exited, remove it
            with `pbm cluster down -a ADDRESS`.

      - alert: MeshStoreLost
        expr: mesh_state_store_up == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write to the state store"
          description: >-
            Requests that change state fail with StoreUnavailable. `pbm cluster status` shows the cause. If all nodes are affected, check
            whether the database is down, full, read-only, a replica, or waiting for a standby. If one node is affected, check its network
            and its connection string. That node leaves the cluster automatically, and waits for the store after a restart.

      - alert: MeshMessagesParked
        expr: max by (job, mesh_service) (mesh_state_messages{mesh_state="parked"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} jobs or messages of {{ $labels.mesh_service }} have failed and are parked (dead letters)"
          description: >-
            They used all their attempts or crashed their process, and are not retried automatically. `pbm background status` counts them, and
            log event 2307 has the cause. Fix the cause, and then run `pbm background retry SERVICE`.

      # With the default retries, a single failing message is parked before this alert fires.
      - alert: MeshMessageBacklog
        expr: max by (job, mesh_service) (mesh_state_messages_age_seconds{mesh_paused!="true"}) > 60
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The oldest job or message of {{ $labels.mesh_service }} has waited for {{ $value | humanizeDuration }}"
          description: >-
            Jobs or messages arrive faster than they run, or they are failing. `pbm background status` shows how many wait. Look for the log events
            2306 (failures), 2380 (background-limit), 2382 (strict order), 2385 (recovery from a crash) and 2387 (database connections).

      # This alert is about workflows. MeshMessageBacklog covers jobs.
      # If steps are meant to queue behind a limit, add mesh_reason="worker", or exclude their workflow.
      - alert: MeshWorkflowBacklog
        expr: max by (job, mesh_service, mesh_reason) (mesh_workflows_waiting_age_seconds{mesh_paused!="true"}) > 60
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "A step of the workflow {{ $labels.mesh_service }} has waited for a {{ $labels.mesh_reason }} for {{ $value | humanizeDuration }}"
          description: >-
            Steps are queued faster than they end. `pbm background status` shows how many wait. If they wait for a worker, add nodes or raise
            MaxConcurrentSteps. If they wait for a limit, `pbm workflows limits NAME` shows the steps that hold its slots.

      - alert: MeshRemindersLate
        expr: max by (job, mesh_service) (mesh_state_reminders_late{mesh_paused!="true"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Reminders of {{ $value }} keys of {{ $labels.mesh_service }} are late"
          description: >-
            The reminders are failing (see log event 2308), or more are due than the nodes can run. A backlog after a long outage clears by
            itself. No reminders run while `mesh.state.hold-reminders` is on.

      # The excluded alarms have their own alerts above.
      - alert: MeshAlarm
        expr: max by (job, mesh_alarm) (mesh_node_alarms{mesh_alarm!~"messages-parked|ring-disagreement|store-lost|voter-missing"}) > 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "The alarm {{ $labels.mesh_alarm }} needs an operator"
          description: >-
            A node reports a problem that does not make it unready, such as blocked workflows, hung requests, or replicas that have formed
            several clusters. `pbm cluster status` and the dashboard show the cause and the remedy.
