- name: Architecture
  href: architecture.md
- name: Walkthroughs
  href: walkthroughs.md
- name: Common changes
  href: common-changes.md
- name: Operating rules
  href: operating-rules.md
- name: Fault tests
  href: faults.md
- name: Actors of a node
  href: actors.md
- name: Private members and inferences
  href: private-members.md
- name: Temporal's samples
  href: temporal-samples.md
- name: HTTP proxy conformance
  href: http-cases.md
- name: Contribute
  items:
  - name: Tests
    href: tests.md
  - name: Continuous integration
    href: ci.md
  - name: Documentation
    href: documentation.md
  - name: Compatibility
    href: compatibility.md
  - name: Stored formats
    href: stored-formats.md
  - name: Versions and releases
    href: releases.md
- name: Benchmarks
  href: benchmarks/README.md
  items:
  - name: Typed services
    href: benchmarks/typed.md
  - name: JSON codecs
    href: benchmarks/json-codecs.md
  - name: Stored state
    href: benchmarks/durable.md
  - name: One busy key
    href: benchmarks/busy-key.md
  - name: The application's tables
    href: benchmarks/outbox.md
  - name: CPU profiles
    href: benchmarks/profiles.md
  - name: Replica mode
    href: benchmarks/replicas.md
  - name: Background jobs
    href: benchmarks/jobs.md
  - name: Backlogs
    href: benchmarks/backlogs.md
  - name: Cold and warm starts
    href: benchmarks/starts.md
  - name: Events
    href: benchmarks/events.md
  - name: Node failover
    href: benchmarks/failover.md
  - name: Routes and Sharding
    href: benchmarks/routes.md
  - name: Overload and a starved node
    href: benchmarks/overload.md
- name: Design decisions
  href: decisions/README.md
  items:
  - name: 1. Requests use their own connections
    href: decisions/0001-two-planes.md
  - name: 2. A generation number decides who completes a request
    href: decisions/0002-generations.md
  - name: 3. A downed member keeps its keys until it is removed
    href: decisions/0003-ring-keeps-the-downed.md
  - name: 4. A request to the same node copies its payload
    href: decisions/0004-local-payloads-are-copied.md
  - name: 5. Mesh resolves environment variables in HOCON itself
    href: decisions/0005-environment-in-hocon.md
  - name: 6. Keyed actors fail over later than handlers
    href: decisions/0006-keyed-routes-are-patient.md
  - name: 7. Mesh forms clusters itself
    href: decisions/0007-mesh-forms-its-clusters.md
  - name: 8. A key is released before another node serves it
    href: decisions/0008-release-before-gain.md
  - name: 9. Strict services need a lease from the voters
    href: decisions/0009-lease-and-fences.md
  - name: 10. Each request has one outcome, and one policy decides on retries
    href: decisions/0010-one-outcome.md
  - name: 11. Draining is a task of the coordinated shutdown
    href: decisions/0011-drain-in-the-coordinated-shutdown.md
  - name: 12. In large clusters, each node connects to only a few peers
    href: decisions/0012-sparse-links.md
  - name: 13. HTTP servers use the same routing rules as nodes
    href: decisions/0013-upstreams.md
  - name: 14. Akka.Remote uses Mesh's own transport
    href: decisions/0014-transport.md
  - name: 15. The control plane accepts only known messages
    href: decisions/0015-known-messages.md
  - name: 16. The dashboard is a separate application inside the gateway
    href: decisions/0016-the-dashboard-is-an-application-within.md
  - name: 17. When a certificate is refused, only the node at fault leaves
    href: decisions/0017-disputes-over-certificates.md
  - name: 18. Requests are processed in batches
    href: decisions/0018-fast-requests.md
  - name: 19. A hash ring places keys, not Akka.Cluster.Sharding
    href: decisions/0019-a-ring-not-sharding.md
  - name: 20. Each connection between nodes has its own thread
    href: decisions/0020-a-thread-for-each-connection.md
  - name: 21. A test cluster has two clocks
    href: decisions/0021-two-times-in-tests.md
  - name: 22. A commit with an unknown result is retried
    href: decisions/0022-storage-of-durable-keys.md
  - name: 23. MessagePack is the alternative format for typed services
    href: decisions/0023-messagepack.md
  - name: 24. The next node serves the stored keys of a silent owner
    href: decisions/0024-takeover.md
  - name: 25. State is persistent by default
    href: decisions/0025-state-by-default.md
  - name: 26. A message is a row in its receiver's mailbox
    href: decisions/0026-messages.md
  - name: 27. Voters change one at a time
    href: decisions/0027-voters-that-change.md
  - name: 28. Each key manages its own queue
    href: decisions/0028-one-key-one-object.md
  - name: 29. Simple types get a compiled JSON codec
    href: decisions/0029-json-codecs.md
  - name: 30. Administration is a layer, and upstreams belong to the gateway
    href: decisions/0030-one-assembly.md
  - name: 31. Topics are built on keys and messages
    href: decisions/0031-topics.md
  - name: 32. Mesh keeps documented programs and all stored data working, and native AOT is not supported
    href: decisions/0032-stable-api.md
  - name: 33. A key's expiry and subscriptions are stored among its reminders
    href: decisions/0033-key-metadata.md
  - name: 34. In replica mode, the key's row decides
    href: decisions/0034-replica-mode.md
  - name: 35. The request context is typed, trusted and never dropped
    href: decisions/0035-request-context.md
  - name: 36. Live objects follow the working copy, and kept keys are always due
    href: decisions/0036-live-keys.md
  - name: 37. Entries and index values are rows in the key's commit
    href: decisions/0037-collections-and-indexes.md
  - name: 38. A workflow is a typed service that replays its history
    href: decisions/0038-workflows.md
  - name: 39. Each method call has one unit of work
    href: decisions/0039-unit-of-work.md
  - name: 40. The application's tables join a commit on the application's connection
    href: decisions/0040-tables-in-a-commit.md
  - name: 41. Messages from outside a key go straight to the mailbox, behind an inbox
    href: decisions/0041-outbox-and-inbox.md
  - name: 42. Calls that wait for a key share a commit
    href: decisions/0042-shared-commits.md
  - name: 43. Transient topics report losses instead of repairing them
    href: decisions/0043-transient-topics.md
  - name: 44. Views, requests and limits are part of an instance's commit
    href: decisions/0044-workflow-views-requests-limits.md
  - name: 45. Waiting instances are entries of a sparse index
    href: decisions/0045-waiting-steps.md
  - name: 46. Races are exact, and a signal in doubt is reported
    href: decisions/0046-unreceived-signals.md
  - name: 50. A send belongs to the transaction in which its code runs
    href: decisions/0050-one-rule-for-sending.md
  - name: 51. A take shares the round trip of a claim or a commit
    href: decisions/0051-takes-ahead.md
  - name: 52. Starts are paced, so that a limit keeps up with them
    href: decisions/0052-floods-of-starts.md
  - name: 54. A replica that cannot serve stands aside
    href: decisions/0054-standing-aside.md
  - name: 55. A job is one row
    href: decisions/0055-jobs.md
  - name: 56. A replica that lacks processor time does less
    href: decisions/0056-many-replicas.md
  - name: 57. Nodes divide the server's connections
    href: decisions/0057-connection-shares.md
  - name: 58. An Akka.NET application keeps its actors, and reaches services through routes
    href: decisions/0058-akka-applications.md
  - name: 60. A call is rejected only while a late queue keeps growing
    href: decisions/0060-max-queue-wait.md
  - name: 61. Any replica answers a read from the key's row
    href: decisions/0061-row-reads.md
  - name: 62. A row and its message commit in one round trip
    href: decisions/0062-one-round-trip.md
