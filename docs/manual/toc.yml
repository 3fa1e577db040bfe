- name: Contents
  href: ../index.md
- name: Start
  items:
  - name: Tutorial
    href: ../getting-started/tutorial.md
  - name: Overview
    href: ../concepts/overview.md
  - name: Choose a feature
    href: ../concepts/choose-a-feature.md
  - name: Guarantees
    href: ../concepts/guarantees.md
  - name: Host a node
    href: ../guides/hosting.md
  - name: Coming from Akka.NET
    href: ../getting-started/coming-from-akka.md
  - name: Coming from Orleans
    href: ../getting-started/coming-from-orleans.md
  - name: Coming from Hangfire
    href: ../getting-started/coming-from-hangfire.md
  - name: Coming from Temporal
    href: ../getting-started/coming-from-temporal.md
- name: Services and state
  items:
  - name: Services
    href: ../guides/services.md
  - name: Keys and ownership
    href: ../concepts/keys-and-ownership.md
  - name: State
    href: ../guides/state.md
  - name: Collections
    href: ../guides/collections.md
  - name: Queries
    href: ../guides/queries.md
  - name: Timers, live objects and hooks
    href: ../guides/timers.md
  - name: Errors and retries
    href: ../guides/errors-and-retries.md
  - name: Serialization
    href: ../guides/serialization.md
  - name: Versioning
    href: ../guides/versioning.md
- name: Messages and your database
  items:
  - name: Messages
    href: ../guides/messages.md
  - name: Events
    href: ../guides/events.md
  - name: EF Core and your own transactions
    href: ../guides/ef-core.md
  - name: Your tables in a key's commit
    href: ../reference/transactions.md
  - name: Message brokers
    href: ../guides/brokers.md
- name: Jobs and schedules
  items:
  - name: Background jobs
    href: ../guides/background-jobs.md
  - name: Schedules
    href: ../guides/schedules.md
  - name: Reminders
    href: ../guides/reminders.md
  - name: When work fails, hangs or crashes
    href: ../guides/failures.md
  - name: Operate background work
    href: ../operations/background-work.md
- name: Workflows
  items:
  - name: Write a workflow
    href: ../guides/workflows.md
  - name: Signals, views and requests
    href: ../guides/workflow-views.md
  - name: Long steps, limits and backlogs
    href: ../guides/workflow-steps.md
  - name: Restart, retry and end instances
    href: ../guides/workflow-control.md
  - name: Change a workflow
    href: ../guides/workflow-changes.md
  - name: Operate workflows
    href: ../operations/workflows.md
- name: HTTP and security
  items:
  - name: HTTP
    href: ../guides/http.md
  - name: Client
    href: ../guides/client.md
  - name: Request context
    href: ../guides/request-context.md
  - name: Filters and authorization
    href: ../guides/filters.md
  - name: TLS and tokens
    href: ../operations/security.md
- name: Testing
  items:
  - name: Test services
    href: ../guides/testing.md
- name: Operations
  items:
  - name: Production checklist
    href: ../operations/production-checklist.md
  - name: Replica mode
    href: ../operations/replicas.md
  - name: Membership and failure detection
    href: ../concepts/membership.md
  - name: Deployment
    href: ../operations/deployment.md
  - name: PostgreSQL
    href: ../operations/postgresql.md
  - name: Capacity
    href: ../operations/capacity.md
  - name: Upgrade guide
    href: ../releases/README.md
    items:
    - name: 2.0.0
      href: ../releases/2.0.0.md
    - name: Before 2.0.0
      href: ../releases/before-2.0.md
  - name: Stored state
    href: ../operations/stored-state.md
  - name: Backup and restore
    href: ../operations/backup-and-restore.md
  - name: Monitoring
    href: ../operations/monitoring.md
  - name: Dashboard
    href: ../operations/dashboard.md
  - name: Troubleshooting
    href: ../operations/troubleshooting.md
- name: Seed mode and low-level APIs
  items:
  - name: Seed mode
    href: ../guides/seed-mode.md
  - name: Forwarding
    href: ../guides/forwarding.md
  - name: Byte-level API
    href: ../guides/byte-level-api.md
- name: Reference
  items:
  - name: Configuration
    href: ../reference/configuration.md
  - name: Limits
    href: ../reference/limits.md
  - name: Why a call fails
    href: ../reference/errors.md
  - name: pbm
    href: ../reference/pbm.md
  - name: HTTP API
    href: ../reference/http-api.md
  - name: Exit codes
    href: ../reference/exit-codes.md
  - name: Analyzer rules
    href: ../reference/analyzer.md
  - name: Alarms
    href: ../reference/alarms.md
  - name: Log events
    href: ../reference/log-events.md
  - name: Metrics
    href: ../reference/metrics.md
  - name: Supported platforms and versions
    href: ../reference/support.md
  - name: Glossary
    href: ../concepts/glossary.md
