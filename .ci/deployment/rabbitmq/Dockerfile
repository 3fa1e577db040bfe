# For machines that reach no registry: what the shop sample needs of the image rabbitmq:4-management, made of Debian's packages.
FROM mcr.microsoft.com/dotnet/aspnet:11.0
USER root
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends rabbitmq-server \
    && rm -rf /var/lib/apt/lists/* && find /var/lib/rabbitmq -mindepth 1 -delete \
    && echo '[rabbitmq_management].' >/etc/rabbitmq/enabled_plugins
USER rabbitmq
ENV HOME=/var/lib/rabbitmq LANG=C.UTF-8 RABBITMQ_LOGS=-
VOLUME /var/lib/rabbitmq
EXPOSE 5672 15672
CMD ["/usr/lib/rabbitmq/bin/rabbitmq-server"]
