- name: Services
  href: services.md
- name: State
  href: state.md
- name: Messages
  href: messages.md
- name: Reminders and scheduling
  href: reminders.md
- name: Events (publish/subscribe)
  href: events.md
- name: Streams
  href: streams.md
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
- name: Forwarding to HTTP servers
  href: forwarding.md
- name: Byte-level API
  href: byte-level-api.md
