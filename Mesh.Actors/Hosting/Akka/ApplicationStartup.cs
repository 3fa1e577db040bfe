using System.Collections.Immutable;
using Akka.Actor;
using Akka.Hosting;
using Mesh.Configuration;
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
    private CancellationTokenRegistration _earlyStop;

    /// <summary>Adds the application's steps to a builder that already has the step that starts Mesh's actors.</summary>
    public void AddTo(AkkaConfigurationBuilder akka)
    {
        akka.WithActors((system, _) => BeforeActors(system));
        application.Configure(akka, provider);
        akka.WithActors((system, _) => AfterActorsAsync(system));
        akka.AddStartup((system, _) => AfterStartupTasks(system));
    }

    private void BeforeActors(ActorSystem system)
    {
        EndOnErrors([.. ControlledSettings.CheckExtensions(system.Settings.Config)]);
        EndOnErrors([.. provider.GetRequiredService<DispatcherCheck>().Run(application.DeployedSettings)]);
        SelectionPaths.TrustApplication(system);

        // The host reads its timeout when it stops, and the phases are known only now.
        var (host, shutdown) = (provider.GetRequiredService<IOptions<HostOptions>>().Value, CoordinatedShutdown.Get(system));
        var needed = ApplicationDefaults.GetHostTimeout(system.Settings.Config, shutdown);
        if (host.ShutdownTimeout != Timeout.InfiniteTimeSpan && host.ShutdownTimeout < needed)
        {
            host.ShutdownTimeout = needed;
        }

        // The host stops only after its start has ended. A startup task that waits for a cluster would make the process ignore SIGTERM.
        _earlyStop = provider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping
            .Register(() => _ = shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance));
        _slowStart = TimeProvider.System.CreateTimer(_ => runtime.Node.Log.ApplicationActorsTakeLong(), null, LogInterval, LogInterval);
        system.RegisterOnTermination(_slowStart.Dispose); // an actor of the application may fail to start
    }

    private Task AfterActorsAsync(ActorSystem system)
    {
        _slowStart!.Dispose();
        CheckActors(system);
        return provider.GetRequiredService<ServiceStartup>().StartAsync(CancellationToken.None);
    }

    private void AfterStartupTasks(ActorSystem system)
    {
        _earlyStop.Dispose();
        CheckActors(system);
    }

    /// <summary>Extensions such as Akka.Persistence add their serializers when an actor first uses them.</summary>
    private void CheckActors(ActorSystem system) =>
        EndOnErrors(SerializationSelfTest.Run(system, NamedSerializers.Find(system, runtime.Options)));

    /// <summary>Also throws if an earlier check of Mesh has ended the node.</summary>
    private void EndOnErrors(ImmutableArray<string> errors)
    {
        if (!errors.IsEmpty)
        {
            runtime.End(ExitCode.BadConfiguration, string.Join(' ', errors));
            throw new MeshConfigurationException(errors);
        }

        if (runtime.Lifecycle.Ending is { ExitCode: ExitCode.BadConfiguration } ending)
        {
            throw new MeshConfigurationException([ending.Why]);
        }
    }
}
