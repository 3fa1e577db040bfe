// Starts three nodes of the shopping cart sample. The environment variables below tell the nodes how to find each other.
var builder = DistributedApplication.CreateBuilder(args);
const string Seeds = "127.0.0.1:4051,127.0.0.1:4052,127.0.0.1:4053";
const string Gateways = "http://127.0.0.1:5001,http://127.0.0.1:5002,http://127.0.0.1:5003";

foreach (var number in Enumerable.Range(1, 3))
{
    var name = $"node{number}";
    builder.AddProject<Projects.Shop>(name)
        .WithHttpEndpoint(port: 5000 + number)
        .WithHttpHealthCheck("/health")
        .WithEnvironment("ASPNETCORE_ENVIRONMENT", "Development") // the dashboard at /mesh/ needs no token
        .WithEnvironment("MESH_NODE_NAME", name)
        .WithEnvironment("MESH_SEEDS", Seeds)
        .WithEnvironment("Gateways", Gateways) // the orders page reconnects to one of these if its node fails
        .WithEndpoint(port: 4050 + number, name: "control", env: "MESH_PORT", isProxied: false)
        .WithEndpoint(port: 4060 + number, name: "data", env: "MESH_DATA_PORT", isProxied: false)
        .WithEndpoint(port: 9110 + number, name: "pbm", env: "MESH_PBM_PORT", isProxied: false);
}

builder.Build().Run();
