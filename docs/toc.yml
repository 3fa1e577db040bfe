- name: Manual
  href: manual/
- name: API
  href: ../artifacts/api-reference/
  topicHref: api/index.md
- name: Internals
  href: internals/
- name: Project
  href: project/
