using Mesh;
using Microsoft.Extensions.DependencyInjection;
using Tenants;

if (Environment.GetEnvironmentVariable("TOKEN") is not { Length: > 0 } token)
{
    Console.Error.WriteLine("Set the variable TOKEN to a JWT. The sample's README shows how to create one.");
    return 2;
}

var gateways = Environment.GetEnvironmentVariable("GATEWAYS") ?? "http://localhost:5080/mesh";
var services = new ServiceCollection();
services.AddMeshClient(client => client.UseGateways(gateways.Split(',')).UseToken(token));

await using var provider = services.BuildServiceProvider();
return await Commands.RunAsync(provider.GetRequiredService<IMesh>(), args, Console.Out);
