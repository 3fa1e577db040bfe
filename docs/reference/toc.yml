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
- name: EF Core in a key's commit
  href: ef-core.md
- name: Supported platforms and versions
  href: support.md
