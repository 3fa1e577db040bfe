using Akka.Actor;
using Akka.Hosting;
using Mesh.Transport;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Mesh.Hosting;

/// <summary>
/// Orders the start of a node that has <c>ConfigureAkka</c>: Mesh's actors, the application's actors, Mesh's services, and then the
/// application's startup tasks. A service can therefore take an actor of the application, and a startup task can call a service.
/// </summary>
internal sealed class ApplicationStartup(MeshRuntime runtime, ApplicationAkka application, IServiceProvider provider)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private ITimer? _slowStart;

    /// <summary>Adds the application's steps to a builder that already has the step that starts Mesh's actors.</summary>
    public void AddTo(AkkaConfigurationBuilder akka)
    {
        akka.WithActors((system, _) => BeforeActors(system));
        application.Configure(akka, provider);
        akka.WithActors((system, _) => AfterActorsAsync(system));
        akka.AddStartup((system, _) => CheckSerializers(system));
    }

    private void BeforeActors(ActorSystem system)
    {
        if (ControlledSettings.FindExtensionError(system.Settings.Config) is { } error)
        {
            runtime.End(ExitCode.BadConfiguration, error);
        }

        ThrowIfEnding();
        SelectionPaths.TrustApplication(system);

        // The host reads its timeout when it stops, and the phases are known only now.
        var host = provider.GetRequiredService<IOptions<HostOptions>>().Value;
        var needed = ApplicationDefaults.GetHostTimeout(system.Settings.Config, CoordinatedShutdown.Get(system));
        if (host.ShutdownTimeout != Timeout.InfiniteTimeSpan && host.ShutdownTimeout < needed)
        {
            host.ShutdownTimeout = needed;
        }

        _slowStart = TimeProvider.System.CreateTimer(_ => runtime.Node.Log.ApplicationActorsTakeLong(), null, LogInterval, LogInterval);
        system.RegisterOnTermination(_slowStart.Dispose); // an actor of the application may fail to start
    }

    private Task AfterActorsAsync(ActorSystem system)
    {
        _slowStart!.Dispose();
        CheckSerializers(system);
        ThrowIfEnding();
        return provider.GetRequiredService<ServiceStartup>().StartAsync(CancellationToken.None);
    }

    /// <summary>Extensions such as Akka.Persistence add their serializers when an actor first uses them.</summary>
    private void CheckSerializers(ActorSystem system)
    {
        if (SerializationSelfTest.Run(system, runtime.Options.Serializers) is { IsEmpty: false } errors)
        {
            runtime.End(ExitCode.BadConfiguration, string.Join(' ', errors));
            throw new MeshConfigurationException(errors);
        }
    }

    private void ThrowIfEnding()
    {
        if (runtime.Lifecycle.Ending is { } ending)
        {
            throw new MeshConfigurationException([ending.Why]);
        }
    }
}
