- name: Tutorial
  href: tutorial.md
- name: Coming from Akka.NET
  href: coming-from-akka.md
- name: Coming from Orleans
  href: coming-from-orleans.md
- name: Coming from Temporal
  href: coming-from-temporal.md
