// Starts PostgreSQL and three replicas of the shopping cart sample. The replicas find each other in the database, and choose free ports.
var builder = DistributedApplication.CreateBuilder(args);
var database = builder.AddPostgres("postgres").AddDatabase("shop");

builder.AddProject<Projects.Shop>("replicas")
    .WithReference(database)
    .WaitFor(database)
    .WithReplicas(3)
    .WithHttpEndpoint(port: 5000)
    .WithHttpHealthCheck("/health")
    .WithEnvironment("ASPNETCORE_ENVIRONMENT", "Development"); // the dashboard at /mesh/ needs no token

builder.Build().Run();
