- name: Configuration
  href: configuration.md
- name: Limits and defaults
  href: limits.md
- name: pbm
  href: pbm.md
- name: HTTP API
  href: http-api.md
- name: Exit codes
  href: exit-codes.md
- name: Analyzer rules
  href: analyzer.md
- name: Alarms
  href: alarms.md
- name: Log events
  href: log-events.md
- name: Metrics
  href: metrics.md
- name: Rules and edge cases
  items:
  - name: Services
    href: services.md
  - name: State
    href: state.md
  - name: Collections
    href: collections.md
  - name: Queries
    href: queries.md
  - name: Messages
    href: messages.md
  - name: EF Core
    href: ef-core.md
  - name: Reminders, timers and live objects
    href: scheduling.md
  - name: Events
    href: events.md
  - name: Workflows
    href: workflows.md
  - name: Workflow requests, restarts and retries
    href: workflow-control.md
  - name: Steps and jobs
    href: workflow-steps.md
  - name: RabbitMQ and NATS
    href: brokers.md
  - name: Filters, authorization and context
    href: filters.md
  - name: Errors
    href: errors.md
  - name: Serialization
    href: serialization.md
  - name: Versioning
    href: versioning.md
  - name: Hosting
    href: hosting.md
  - name: Test kit
    href: testing.md
  - name: Gateway and client
    href: gateway.md
  - name: Forwarding
    href: forwarding.md
  - name: Byte-level API
    href: byte-level-api.md
- name: Supported platforms and versions
  href: support.md
