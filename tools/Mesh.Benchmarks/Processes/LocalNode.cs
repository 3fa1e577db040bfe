using Akka.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.Benchmarks.Processes;

/// <summary>Creates a cluster of one node in this process.</summary>
internal static class LocalNode
{
    /// <param name="state">The members of <c>mesh.state</c>, as HOCON.</param>
    /// <param name="configure">Adds the services.</param>
    internal static IHost Create(string state, Action<MeshBuilder> configure)
    {
        var port = FreePorts.Next(2);
        var config = ConfigurationFactory.ParseString($$"""
            mesh.node { name = local, hostname = "127.0.0.1", port = {{port}}, data-port = {{port + 1}}, seeds = ["127.0.0.1:{{port}}"] }
            mesh.formation.alone = on
            mesh.drain.announce = 0ms
            mesh.state { {{state}} }
            petabridge.cmd.port = 0
            """);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.SetMinimumLevel(LogLevel.None);
        builder.Services.AddMesh(config, configure);
        return builder.Build();
    }
}
