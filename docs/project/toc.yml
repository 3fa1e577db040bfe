- name: Changelog
  href: ../../CHANGELOG.md
- name: Samples
  items:
  - name: Shopping cart
    href: ../../samples/ShoppingCart/README.md
  - name: Multi-tenant API
    href: ../../samples/MultiTenant/README.md
  - name: Game
    href: ../../samples/Game/README.md
  - name: Order workflow
    href: ../../samples/OrderWorkflow/README.md
  - name: Chat
    href: ../../samples/Chat/README.md
  - name: Shop with EF Core and RabbitMQ
    href: ../../samples/Shop/README.md
  - name: Bank on Akka.NET
    href: ../../samples/AkkaBank/README.md
  - name: Aspire
    href: ../../samples/Aspire/README.md
  - name: Access log
    href: ../../samples/AccessLog/README.md
  - name: HTTP services
    href: ../../samples/HttpServices/README.md
  - name: Prometheus and Grafana
    href: ../../samples/Observability/README.md
- name: Deployment files
  items:
  - name: Kubernetes Deployment
    href: ../../deploy/kubernetes/replicas/README.md
  - name: Kubernetes StatefulSet
    href: ../../deploy/kubernetes/README.md
  - name: systemd
    href: ../../deploy/systemd/README.md
- name: README
  href: ../../README.md
- name: Contributing
  href: ../../CONTRIBUTING.md
- name: Security policy
  href: ../../SECURITY.md
