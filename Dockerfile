# Builds one image that contains the node and pbm. This file works with the classic builder and with BuildKit.
# Release builds pin the base images by digest. See SECURITY.md.

ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:11.0
ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/aspnet:11.0

FROM ${SDK_IMAGE} AS build
WORKDIR /source
ENV CI=true
# The compiler exits before profile-guided optimization pays off. These variables do not reach the final image.
ENV DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=400

# Copy the project and lock files first, so that a code change does not download the packages again.
COPY global.json Directory.Build.props Directory.Packages.props ./
COPY libraries/Mesh.Abstractions/Mesh.Abstractions.csproj libraries/Mesh.Abstractions/packages.lock.json libraries/Mesh.Abstractions/
COPY libraries/Mesh.Gateway/Mesh.Gateway.csproj libraries/Mesh.Gateway/packages.lock.json libraries/Mesh.Gateway/
COPY libraries/Mesh.Identity/Mesh.Identity.csproj libraries/Mesh.Identity/packages.lock.json libraries/Mesh.Identity/
COPY libraries/Mesh.Inspection/Mesh.Inspection.csproj libraries/Mesh.Inspection/packages.lock.json libraries/Mesh.Inspection/
COPY libraries/Mesh.Storage/Mesh.Storage.csproj libraries/Mesh.Storage/packages.lock.json libraries/Mesh.Storage/
COPY Mesh.Actors/Mesh.Actors.csproj Mesh.Actors/packages.lock.json Mesh.Actors/
COPY Mesh.Actors/buildTransitive/ Mesh.Actors/buildTransitive/
COPY Mesh.Node/Mesh.Node.csproj Mesh.Node/Runtime.props Mesh.Node/packages.lock.json Mesh.Node/
COPY Mesh.Pbm/Mesh.Pbm.csproj Mesh.Pbm/packages.lock.json Mesh.Pbm/
RUN dotnet restore Mesh.Node --locked-mode -p:PublishReadyToRun=true \
    && dotnet restore Mesh.Pbm --locked-mode -p:PublishReadyToRun=true

# Generate a software bill of materials (SBOM) for each program. .ci/packaging/sbom checks such SBOMs against the lock files.
COPY .config/ .config/
RUN dotnet tool restore \
    && dotnet tool run dotnet-CycloneDX Mesh.Node/Mesh.Node.csproj --disable-package-restore --output /out/node --filename sbom.json \
    && dotnet tool run dotnet-CycloneDX Mesh.Pbm/Mesh.Pbm.csproj --disable-package-restore --output /out/pbm --filename sbom.json

COPY .editorconfig ./
COPY hocon/ hocon/
COPY libraries/ libraries/
COPY Mesh.Actors/ Mesh.Actors/
COPY Mesh.Node/ Mesh.Node/
COPY Mesh.Pbm/ Mesh.Pbm/
# Between releases, pass the commit as this argument, so that the node and pbm show it in their version.
ARG SourceRevisionId
# With ReadyToRun compilation, a node accepts its first request in about half the time, and pbm answers in 135 ms instead of 185 ms.
# Analyzers are off because they do not affect the image. `dotnet build` runs them.
RUN dotnet publish Mesh.Node --no-restore --configuration Release --output /out/node \
        --use-current-runtime --self-contained false -p:PublishReadyToRun=true -p:RunAnalyzers=false \
    && dotnet publish Mesh.Pbm --no-restore --configuration Release --output /out/pbm \
        --use-current-runtime --self-contained false -p:PublishReadyToRun=true -p:RunAnalyzers=false

FROM ${RUNTIME_IMAGE}
WORKDIR /app
COPY LICENSE /app/
COPY --from=build /out/node /app
COPY --from=build /out/pbm /opt/pbm
# Create the mount points for the volumes in docker-compose.yml. A new volume inherits the owner of its mount point.
RUN ln -s /opt/pbm/pbm /usr/local/bin/pbm \
    && cd / && install -d certs \
    && install -d -o "$APP_UID" -m 0700 certs/authority certs/node certs/node1 certs/node2 certs/node3 certs/worker certs/operator \
        certs/database

# Turn off .NET diagnostics, because their socket needs a writable file system, which a node does not otherwise need.
# In a container, the log is machine-readable by default. See mesh.log.format.
ENV DOTNET_EnableDiagnostics=0 DOTNET_RUNNING_IN_CONTAINER=true

# The ports of the control plane, the data plane, the HTTP gateway and pbm.
EXPOSE 4053 4054 8080 9110
USER $APP_UID
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=10s --start-period=20s --retries=3 CMD ["dotnet", "/app/Mesh.Node.dll", "--health"]
ENTRYPOINT ["dotnet", "/app/Mesh.Node.dll"]
CMD ["--config", "/app/hocon/node.conf", "--config", "/app/hocon/compose.conf"]
