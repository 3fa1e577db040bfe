- name: Get started
  href: getting-started/
- name: Concepts
  href: concepts/
- name: Guides
  href: guides/
- name: Operations
  href: operations/
- name: Reference
  href: reference/
- name: API
  href: ../artifacts/api-reference/
  topicHref: api/index.md
- name: Internals
  href: internals/
- name: Project
  href: project/
