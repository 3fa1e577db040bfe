# The image of .ci/deployment/kubernetes: PostgreSQL, curl and the fault suite. The build context is the published fault suite.
FROM mcr.microsoft.com/dotnet/aspnet:11.0
USER root
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends postgresql curl && rm -rf /var/lib/apt/lists/*
COPY . /faults
ENV DOTNET_EnableDiagnostics=0 DOTNET_RUNNING_IN_CONTAINER=true DOTNET_TieredPGO=0
USER 1654
