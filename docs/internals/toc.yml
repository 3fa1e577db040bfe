- name: Architecture
  href: architecture.md
- name: Fault tests
  href: faults.md
- name: HTTP proxy conformance
  href: http-cases.md
- name: Benchmarks
  href: benchmarks/README.md
  items:
  - name: Typed services
    href: benchmarks/typed.md
  - name: Stored state
    href: benchmarks/durable.md
  - name: Events
    href: benchmarks/events.md
  - name: Byte-level API
    href: benchmarks/cluster.md
  - name: Node failover
    href: benchmarks/failover.md
  - name: Cluster size
    href: benchmarks/scale.md
  - name: Memory per key
    href: benchmarks/keys.md
  - name: Idle nodes
    href: benchmarks/idle.md
  - name: Startup time
    href: benchmarks/startup.md
  - name: Ring lookups
    href: benchmarks/ring.md
  - name: Cost of TLS
    href: benchmarks/tls.md
  - name: Cost of telemetry
    href: benchmarks/telemetry.md
  - name: Gateway
    href: benchmarks/gateway.md
  - name: Cost of telemetry over HTTP
    href: benchmarks/gateway-telemetry.md
  - name: HTTP forwarding
    href: benchmarks/forward.md
  - name: HTTP failover
    href: benchmarks/http-failover.md
  - name: Upstream registry
    href: benchmarks/registry.md
  - name: Goals
    href: benchmarks/goals.md
- name: Design decisions
  href: decisions/README.md
  items:
  - name: 1. Requests have connections of their own
    href: decisions/0001-two-planes.md
  - name: 2. A request is claimed by its generation
    href: decisions/0002-generations.md
  - name: 3. A downed member keeps its keys until it is removed
    href: decisions/0003-ring-keeps-the-downed.md
  - name: 4. A request to the same node copies its payload
    href: decisions/0004-local-payloads-are-copied.md
  - name: 5. Mesh reads environment variables in HOCON itself
    href: decisions/0005-environment-in-hocon.md
  - name: 6. Keyed actors leave their owner later than handlers
    href: decisions/0006-keyed-routes-are-patient.md
  - name: 7. Mesh forms its clusters itself
    href: decisions/0007-mesh-forms-its-clusters.md
  - name: 8. A key is released before another node serves it
    href: decisions/0008-release-before-gain.md
  - name: 9. Strict work needs a lease from the voters
    href: decisions/0009-lease-and-fences.md
  - name: 10. One outcome, and when a request is tried again
    href: decisions/0010-one-outcome.md
  - name: 11. Draining is one task of the coordinated shutdown
    href: decisions/0011-drain-in-the-coordinated-shutdown.md
  - name: 12. In large clusters nodes connect to a few others
    href: decisions/0012-sparse-links.md
  - name: 13. HTTP servers are routed to as nodes are
    href: decisions/0013-upstreams.md
  - name: 14. Akka.Remote has a transport of Mesh's own
    href: decisions/0014-transport.md
  - name: 15. The control plane accepts known messages only
    href: decisions/0015-known-messages.md
  - name: 16. The dashboard is an application within the gateway
    href: decisions/0016-the-dashboard-is-an-application-within.md
  - name: 17. When a certificate is refused, only the node at fault leaves
    href: decisions/0017-disputes-over-certificates.md
  - name: 18. Requests that travel together are one piece of work
    href: decisions/0018-fast-requests.md
  - name: 19. Keys are placed by a ring, not by Akka.Cluster.Sharding
    href: decisions/0019-a-ring-not-sharding.md
  - name: 20. A thread for each connection between nodes
    href: decisions/0020-a-thread-for-each-connection.md
  - name: 21. A cluster in a test has two times
    href: decisions/0021-two-times-in-tests.md
  - name: 22. A commit in doubt is tried again
    href: decisions/0022-storage-of-durable-keys.md
  - name: 23. The other format of typed services is MessagePack
    href: decisions/0023-messagepack.md
  - name: 24. The next node answers for a silent owner's stored keys
    href: decisions/0024-takeover.md
  - name: 25. State outlives processes where nobody says anything
    href: decisions/0025-state-by-default.md
  - name: 26. A message is a row in its receiver's mailbox
    href: decisions/0026-messages.md
  - name: 27. Voters change one at a time, and lists that follow each other share a voter in any two majorities
    href: decisions/0027-voters-that-change.md
  - name: 28. A key hands out its calls itself
    href: decisions/0028-one-key-one-object.md
  - name: 29. Plain types get a codec beside the serializer
    href: decisions/0029-json-codecs.md
  - name: 30. Upstreams and administration are rooms, not packages
    href: decisions/0030-one-assembly.md
  - name: 31. A topic's key is a key, and an event a message to it
    href: decisions/0031-topics.md
  - name: 32. The API of 1.0, and no native AOT
    href: decisions/0032-stable-api.md
  - name: 33. A key's expiry and subscriptions are stored among its reminders
    href: decisions/0033-key-metadata.md
