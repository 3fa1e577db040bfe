using System.Diagnostics;
using Akka.Actor;
using Mesh.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Tests.Support;

/// <summary>Adds each node that starts in this process to <see cref="RunningNodes"/>.</summary>
internal sealed class NodeHostObserver : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private const string HostBuilt = "HostBuilt";

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting")
        {
            // The event HostBuilding must stay disabled: see ProgramUnderTest.IsRunning. The subscription ends with the listener.
            _ = value.Subscribe(this, static name => name == HostBuilt);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: HostBuilt, Value: IHost host })
        {
            host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() => Track(host.Services));
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static void Track(IServiceProvider services)
    {
        var runtime = services.GetService<MeshRuntime>();
        if (runtime is null)
        {
            return;
        }

        var system = services.GetRequiredService<ActorSystem>();
        var shutdown = CoordinatedShutdown.Get(system);
        RunningNodes.Add(
            runtime.Options.Node.Name, () => shutdown.ShutdownReason is null && !system.WhenTerminated.IsCompleted && !IsKilled(system));
    }

#if TEST_KIT
    /// <summary>A test cluster kills a node by taking its threads and timers away, so the actor system never terminates.</summary>
    private static bool IsKilled(ActorSystem system)
    {
        try
        {
            return system.Scheduler is Mesh.TestKit.Actors.NodeScheduler
                && !Mesh.TestKit.Actors.NodeParts.Of(system.Settings.Config.GetConfig("akka")).Life.IsAlive;
        }
        catch (KeyNotFoundException)
        {
            return true; // the cluster has already disposed of the node's parts
        }
    }
#else
    private static bool IsKilled(ActorSystem _) => false;
#endif
}
