using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Keys;
using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>The configuration of a node's actor system.</summary>
/// <remarks>
/// The host constructs all hosted services before it starts any. If one of those constructors takes the actor system, this configuration is
/// therefore needed before anything has started.
/// </remarks>
internal sealed class ActorSystemSettings(
    MeshRuntime runtime,
    Deployment deployment,
    IServiceProvider provider,
    NodeSubstitutes? substitutes = null,
    ApplicationAkka? application = null)
{
    /// <summary>Settings that disable the network, and avoid the files that a running node may have open.</summary>
    private static readonly string Closed = $"""
        akka.remote.dot-netty.tcp.transport-class = "{typeof(ClosedTransport).FullName}, Mesh.Actors"
        akka.cluster.distributed-data.durable.keys = []
        akka.coordinated-shutdown.run-by-actor-system-terminate = off # there is no cluster to leave
        """;

    /// <summary>
    /// Whether the node is only being checked, possibly beside a running node. Its services can still use the cluster extension and the
    /// cluster tools.
    /// </summary>
    public bool IsClosed { get; set; }

    /// <exception cref="MeshConfigurationException">A port or the store of typed services cannot be used.</exception>
    public Config Build()
    {
        var dataPort = IsClosed ? 1 : provider.GetRequiredService<DataPlaneSocket>().EndPoint.Port;
        var options = runtime.Options with
        {
            StoreId = IsClosed ? null : IdentifyStore(),
            ApplicationName = provider.GetService<IHostEnvironment>()?.ApplicationName,
            Node = runtime.Options.Node with { Roles = [.. runtime.Options.Node.Roles.Union(application?.Roles ?? [])] },
        };
        var given = application?.DeployedSettings ?? deployment.Hocon;
        string[] services = [.. runtime.Services.All.Select(host => host.Definition.Name)];
        var config = AkkaConfig.Build(options, services, dataPort, given);
        runtime.Application = AkkaConfig.DescribeApplication(options, services);
        string[] changes =
        [
            runtime.Node.Safeguards.IsOn(Safeguard.FormWithQuorum) || runtime.Options.Node.IsReplica
                ? string.Empty
                : "akka.cluster.role.voter.min-nr-of-members = 1",
            substitutes?.Hocon ?? string.Empty,
            IsClosed ? Closed : string.Empty,
        ];
        return MergedConfig.Create(ConfigurationFactory.ParseString(string.Join('\n', changes)), config);
    }

    private string? IdentifyStore()
    {
        var store = provider.GetRequiredService<StoreConnection>();
        try
        {
            return store.Identify();
        }
        catch (StoreRefusedException refusal)
        {
            throw new MeshConfigurationException([refusal.Message]);
        }
    }
}
