using System.Diagnostics.Metrics;
using Akka.Configuration;
using Mesh.Hosting;
using Mesh.Keys;
using Mesh.TestKit.Actors;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.TestKit.Nodes;

/// <summary>Builds the hosts of nodes.</summary>
internal static class NodeHost
{
    /// <summary>Builds the host of one node.</summary>
    /// <param name="parts">What replaces time, threads and sockets.</param>
    /// <param name="config">The node's configuration.</param>
    /// <param name="log">Where it logs.</param>
    /// <param name="services">Adds what its services need.</param>
    /// <param name="mesh">Its services.</param>
    /// <param name="progress">Tracks the start of the host.</param>
    /// <exception cref="MeshConfigurationException">The configuration can't be used.</exception>
    public static IHost Build(
        NodeParts parts, Config config, ILoggerProvider log, Action<IServiceCollection>? services, MeshBuilder mesh, StartProgress progress)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Logging.AddProvider(log);
        builder.Services.AddSingleton<IHostLifetime, TestLifetime>();
        builder.Services.AddSingleton(parts.ServiceTime);
        services?.Invoke(builder.Services);
        parts.HasMetersOfTest = builder.Services.Any(service => service.ImplementationInstance is IMeterFactory);
        builder.Services.AddSingleton(new NodeSubstitutes(
            parts.ClusterTime,
            parts.RequestTime,
            (member, _) => Task.FromResult(parts.Network.Connect(config.GetInt("mesh.node.port"), member)),
            parts.Hocon,
            parts.Run,
            parts.Work,
            parts.TestClock));

        // The type is internal, so only Mesh's own tests can have registered it.
        var safeguards = builder.Services.LastOrDefault(service => service.ServiceType == typeof(Safeguards))?.ImplementationInstance;
        builder.Services.AddMesh(new Deployment(config), mesh, safeguards as Safeguards ?? Safeguards.All);
        ReplaceServer(builder.Services, parts);
        WrapAuthority(builder.Services, parts);
        progress.Track(builder.Services);
        return builder.Build();
    }

    /// <summary>Puts the server in memory where the other one was.</summary>
    private static void ReplaceServer(IServiceCollection services, NodeParts parts)
    {
        var server = services.Single(service => !service.IsKeyedService && service.ImplementationType == typeof(ConnectionServer));
        services[services.IndexOf(server)] = ServiceDescriptor.Singleton<IHostedService>(
            provider => new NodeServer(provider.GetRequiredService<MeshRuntime>(), parts.Network));
    }

    private static void WrapAuthority(IServiceCollection services, NodeParts parts)
    {
        var original = services.Single(service => service.ServiceType == typeof(IStateAuthority));
        services[services.IndexOf(original)] = ServiceDescriptor.Singleton(provider =>
        {
            var authority = (IStateAuthority)original.ImplementationFactory!(provider);
            var hasChecks = provider.GetRequiredService<StoreConnection>().Provider?.HealthCheckInterval is not null;
            return hasChecks && authority is DatabaseAuthority database
                ? new CheckingAuthority(database, provider.GetRequiredService<StoreHealth>(), parts)
                : authority;
        });
    }

    /// <summary>The test ends a node; signals to the process are not its business.</summary>
    private sealed class TestLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
