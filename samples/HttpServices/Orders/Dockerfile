FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /source
COPY . .
RUN dotnet publish Orders.csproj --configuration Release --output /out

FROM mcr.microsoft.com/dotnet/aspnet:11.0
WORKDIR /app
COPY --from=build /out /app
ENV DOTNET_EnableDiagnostics=0 ASPNETCORE_URLS=http://0.0.0.0:8000
EXPOSE 8000
USER $APP_UID
ENTRYPOINT ["dotnet", "/app/Orders.dll"]
