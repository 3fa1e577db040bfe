- name: Services
  href: services.md
- name: State
  href: state.md
- name: Collections
  href: collections.md
- name: Query keys
  href: queries.md
- name: Messages
  href: messages.md
- name: Send from any code
  href: sending.md
- name: EF Core and your own tables
  href: ef-core.md
- name: Reminders and scheduling
  href: reminders.md
- name: Timers and activation hooks
  href: timers.md
- name: Live objects
  href: live-objects.md
- name: Events (publish/subscribe)
  href: events.md
- name: Background jobs
  href: background-jobs.md
- name: Workflows
  href: workflows.md
- name: Views and requests
  href: workflow-views.md
- name: Restart, retry and end instances
  href: workflow-control.md
- name: Long steps, limits and filters
  href: workflow-steps.md
- name: Workflows as background work
  href: workflow-jobs.md
- name: Change a workflow
  href: workflow-changes.md
- name: Message brokers
  href: brokers.md
- name: Streams
  href: streams.md
- name: References and named implementations
  href: references.md
- name: Request context
  href: request-context.md
- name: Filters and authorization
  href: filters.md
- name: Errors and retries
  href: errors-and-retries.md
- name: Serialization
  href: serialization.md
- name: Versioning
  href: versioning.md
- name: Hosting
  href: hosting.md
- name: Testing
  href: testing.md
- name: HTTP
  href: http.md
- name: Client
  href: client.md
- name: Seed mode, forwarding and the byte-level API
  items:
  - name: Services in seed mode
    href: seed-mode.md
  - name: Forwarding to HTTP servers
    href: forwarding.md
  - name: Byte-level API
    href: byte-level-api.md
