- name: Production checklist
  href: production-checklist.md
- name: Deployment
  href: deployment.md
- name: Rolling upgrades
  href: rolling-upgrades.md
- name: PostgreSQL
  href: postgresql.md
- name: Backup and restore
  href: backup-and-restore.md
- name: Parked messages (dead letters)
  href: parked-messages.md
- name: Security, TLS and tokens
  href: security.md
- name: Capacity
  href: capacity.md
- name: Monitoring
  href: monitoring.md
- name: Dashboard
  href: dashboard.md
- name: Troubleshooting
  href: troubleshooting.md
