- name: Configuration
  href: configuration.md
- name: Levels of defaults
  href: defaults.md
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
- name: Questions
  items:
  - name: Why a call fails
    href: errors.md
  - name: When work fails, hangs or crashes
    href: failures.md
  - name: Transactions and rollbacks
    href: transactions.md
  - name: Rules for workflow code
    href: workflow-code.md
  - name: Why a step waits
    href: workflow-steps.md
  - name: What a restart, a retry or a cancellation affects
    href: workflow-control.md
  - name: When a reminder runs
    href: scheduling.md
  - name: Where state is stored, and for how long
    href: state.md
  - name: When stored data does not fit its type
    href: versioning.md
  - name: Query state with SQL
    href: queries.md
  - name: Where a call or a message is authorized
    href: filters.md
  - name: Fakes and test databases
    href: testing.md
  - name: How the gateway forwards a request
    href: forwarding.md
- name: Supported platforms and versions
  href: support.md
