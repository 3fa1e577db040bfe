# Runs two replicas of the shop, PostgreSQL and RabbitMQ on this machine: docker compose up --build
#
# Nothing here requires a token or has a secret password, because the ports are published only on 127.0.0.1.

x-replica: &replica
  build: { context: ../.., dockerfile: samples/Shop/Dockerfile, network: host }
  depends_on:
    database: { condition: service_healthy } # a replica applies the migrations when it starts
    broker: { condition: service_started } # a replica also works while the broker is unavailable
  restart: on-failure # a node that loses its cluster exits, and must be restarted
  stop_grace_period: 45s # time for a node to finish its requests and hand over its keys
  environment:
    # By default, PostgreSQL prefers a schema with the user's name. EF Core would miss its history once the schema `shop` exists.
    ConnectionStrings__shop: Host=database;Database=shop;Username=shop;Password=shop;Search Path=public;Maximum Pool Size=20;Max Auto Prepare=20
    ConnectionStrings__broker: amqp://shop:shop@broker
    MESH_GATEWAY_ANONYMOUS: "on"

services:
  replica1:
    <<: *replica
    ports: ["127.0.0.1:5101:8080"]

  replica2:
    <<: *replica
    ports: ["127.0.0.1:5102:8080"]

  database:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: shop }
    healthcheck: { test: pg_isready --host 127.0.0.1 --username shop, interval: 2s, retries: 60 }
    volumes: ["database:/var/lib/postgresql/data"]

  broker:
    image: rabbitmq:4-management
    hostname: broker # RabbitMQ finds its stored queues by its host name
    environment: { RABBITMQ_DEFAULT_USER: shop, RABBITMQ_DEFAULT_PASS: shop }
    ports: ["127.0.0.1:15672:15672"]
    volumes: ["broker:/var/lib/rabbitmq"]

volumes:
  database:
  broker:
