# Each alert says in its description what to do. critical: callers suffer, or soon will; warning: look at it today.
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
            The process is gone, frozen or cut off, or its gateway refuses Prometheus' token. Look whether it runs and what it logged last:
            event 1000 (NodeEnds) says why it ended, with 70 it must start anew, with 78 its configuration is wrong. The others go on while a
            majority of the voters is up.

      - alert: MeshNodeSuspect
        expr: mesh_peer:suspected:ratio > 0.5
        for: 15s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.mesh_peer }} is suspect to most nodes"
          description: >-
            Requests for its keys go to other nodes, and those of strict services wait. `pbm mesh doubt` shows who suspects whom and why: lost
            connections point to the process or the network, unanswered pings to a node that is frozen or starved.

      - alert: MeshNodeUnreachable
        expr: max by (job) (mesh_member_unreachable) > 0
        for: 20s
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} members are unreachable for the cluster"
          description: >-
            The side with fewer voters is removed after 7 s; if this stays for longer, neither side can decide. `pbm cluster show --unreachable`
            names them. Mend the network or start the nodes; `pbm cluster down -a ADDRESS` only for machines that are surely off.

      - alert: MeshRingsDisagree
        expr: max by (job, mesh_service) (mesh_ring_digests) > 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Nodes go by different rings of {{ $labels.mesh_service }}"
          description: >-
            A key may have two owners. `pbm mesh services` shows who agrees, event 1211 in the log names the odd node. See whether it hears
            gossip (control port, 4053) and has the same `mesh.ring` settings; restart it if it stays alone.

      - alert: MeshNoLease
        expr: mesh_lease_held == 0 and on (job, instance) mesh_node_draining == 0
        for: 5s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no lease"
          description: >-
            No majority of voters answers it, so it starts no strict work, and ends with 70 after 15 s. If it is one node, look at its network;
            if it is all, start voters: a majority of the seeds must be up.

      - alert: MeshVoterMissing
        expr: max by (job) (mesh_lease_voters{mesh_voter="silent"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} voters have been missing for five minutes"
          description: >-
            Everything works, but one more may cost the majority, and with it all keyed actors. Event 1302 names each, since when it is missing
            and where its node is now: start it at its address in `mesh.node.seeds`.

      - alert: MeshNodeNotReady
        expr: mesh_node_ready == 0 and on (job, instance) mesh_node_draining == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} takes no requests"
          description: "It has not been ready for a minute: GET /health/ready there says which check fails, and why."

      - alert: MeshCertificateEnds
        expr: mesh_certificate_time_left_seconds < 14 * 24 * 3600
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.mesh_certificate_use }} certificate {{ $labels.mesh_certificate_name }} of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          description: >-
            Once it has ended, peers refuse each other. `pbm certs node NAME` makes another, which nodes read by themselves; for an authority
            `pbm certs rotate` says the steps; the gateway's files are read on SIGHUP.

      - alert: MeshErrorRatio
        expr: |
          mesh_service:request_errors:ratio1m > 0.05
            and on (job, mesh_service) sum by (job, mesh_service) (mesh_service:requests:rate1m) > 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests for {{ $labels.mesh_service }} fail"
          description: >-
            See which outcome it is: handler-failed is the service's own fault (event 1600 has the exception), rejected is overload or a drain,
            unknown are lost or slow nodes, unreachable is a lease or no node at all.

      - alert: MeshRetryBudgetUsedUp
        expr: sum by (job, mesh_service) (rate(mesh_retry_denied_total[1m])) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Failures of {{ $labels.mesh_service }} are not retried any more"
          description: >-
            So many requests fail that retries would only add to it: callers see the failures. Find out what fails, by outcome and node, before
            you raise `mesh.requests.retry.budget`.

      - alert: MeshUpstreamLost
        expr: |
          max by (job, mesh_upstream) (mesh_upstream_instances{mesh_state="healthy"}) == 0
            and on (job, mesh_upstream) max by (job, mesh_upstream) (mesh_upstream_instances{mesh_state="suspect"}) > 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "No instance of {{ $labels.mesh_upstream }} is well"
          description: >-
            Each node still tries them, since a suspect one may answer. `pbm mesh upstreams {{ $labels.mesh_upstream }}` says why each is
            suspect: a probe that fails, errors, or no connection.

      - alert: MeshNodeStarved
        expr: mesh_node_doubt > 1
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is starved"
          description: >-
            Its thread pool, its processor or its garbage collector keeps it from its work, and it is slower to suspect others. mesh_node_lag_seconds
            says which. Handlers that block threads are the usual cause, then too few processors.

      # The others say so: a node that leaves answers Prometheus no more.
      - alert: MeshNodeDrainsTooLong
        expr: max by (job) (mesh_member_count{mesh_status=~"leaving|exiting"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A node has been leaving for more than a minute"
          description: >-
            That takes seconds once its requests have ended. `pbm cluster show` names it. A member that is unreachable or hears no gossip holds
            it up: mend that one. If the node's process has ended, `pbm cluster down -a ADDRESS` removes it.

      - alert: MeshStoreLost
        expr: mesh_state_store_up == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't write to the store of typed services"
          description: >-
            Requests that change state end as StoreUnavailable. `pbm cluster status` has the reason. If it is all nodes, look at the database: does
            it run, is its disk full, is it a replica or read-only, does a standby keep commits waiting? If it is one, that node leaves by itself
            and waits for the store when it starts again: look at its network and its connection string.

      - alert: MeshMessagesParked
        expr: max by (job, mesh_service) (mesh_state_messages{mesh_state="parked"}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} messages to {{ $labels.mesh_service }} were given up"
          description: >-
            Each has failed ten times, and what it was to do has not happened. `pbm state parked` shows them, event 2307 in the log says why.
            Repair the cause, then `pbm state retry`.

      - alert: MeshRemindersLate
        expr: max by (job, mesh_service) (mesh_state_reminders_late) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Reminders of {{ $value }} keys of {{ $labels.mesh_service }} are late"
          description: >-
            They fail (event 2308 says why), or there are more than the nodes can run: after a long stop that passes. With
            `mesh.state.hold-reminders` none comes.
