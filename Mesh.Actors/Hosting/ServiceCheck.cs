using System.Collections.Immutable;
using Akka.Actor;
using Akka.Hosting;
using Mesh.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Mesh.Hosting;

/// <summary>Creates the services of a node that is not started: it serves no port, and joins no cluster.</summary>
internal static class ServiceCheck
{
    /// <summary>Returns why services can't be created, a sentence for each. The provider can't be used afterwards.</summary>
    /// <param name="provider">The provider of a host that has a node, and was not started.</param>
    public static async Task<ImmutableArray<string>> RunAsync(IServiceProvider provider)
    {
        var runtime = provider.GetRequiredService<MeshRuntime>();
        provider.GetRequiredService<ActorSystemSettings>().IsClosed = true;
        var system = provider.GetRequiredService<ActorSystem>();
        runtime.Identify(system);
        ActorRegistry.For(system).Register<MeshRouter>(system.DeadLetters);
        foreach (var route in provider.GetRequiredService<MessageRouteSet>().All)
        {
            ActorRegistry.For(system).TryRegister(route.Definition.RegistryKey, system.DeadLetters);
        }

        var log = provider.GetRequiredService<ILoggerFactory>().CreateLogger("Mesh");
        var faults = await new ServiceFactory(runtime, provider, log).CreateAsync(CancellationToken.None).ConfigureAwait(false);
        await system.Terminate().ConfigureAwait(false);
        return faults;
    }
}
