# The build context is the root of the repository, because the sample references Mesh's projects. An application that references Mesh's
# packages copies only its own source.
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish samples/AkkaBank/AkkaBank --configuration Release --output /app -p:RunAnalyzers=false

FROM mcr.microsoft.com/dotnet/aspnet:11.0
WORKDIR /app
COPY --from=build /app .
USER $APP_UID
ENTRYPOINT ["dotnet", "AkkaBank.dll"]
