- name: Tutorial
  href: tutorial.md
- name: Coming from Orleans
  href: coming-from-orleans.md
