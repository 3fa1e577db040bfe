using Akka;
using Akka.Actor;
using Mesh.Configuration;
using Mesh.Services;

namespace Mesh.Hosting;

/// <summary>Mesh's tasks in Akka's coordinated shutdown, which run whatever caused it.</summary>
internal static class ShutdownTasks
{
    public static void Add(CoordinatedShutdown shutdown, MeshRuntime runtime, RouteShutdown routes)
    {
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, "mesh-give-up", () => GiveUpIfDown(shutdown.ShutdownReason, runtime));
        shutdown.AddTask(AkkaConfig.GetDrainPhase(runtime.Options), "mesh-drain", () => DrainAsync(shutdown.ShutdownReason, runtime));
        shutdown.AddTask(CoordinatedShutdown.PhaseClusterExiting, "mesh-handover", () => HandOverAsync(shutdown.ShutdownReason, runtime));
        shutdown.AddTask(AkkaConfig.RoutesPhase, "mesh-routes", () => EndRoutesAsync(shutdown.ShutdownReason, runtime, routes));
    }

    /// <summary>A node that is down answers the requests that wait for an owner. They would hold up its gateway, and then get no outcome.</summary>
    private static Task<Done> GiveUpIfDown(CoordinatedShutdown.Reason? reason, MeshRuntime runtime)
    {
        if (DrainPlan.IsDown(reason))
        {
            runtime.Router.GiveUpWaiting();
        }

        return Task.FromResult(Done.Instance);
    }

    /// <summary>Drains the node before Akka begins to leave the cluster.</summary>
    private static async Task<Done> DrainAsync(CoordinatedShutdown.Reason? reason, MeshRuntime runtime)
    {
        if (Drains(reason, runtime))
        {
            await runtime.ManagedNode.Drain.RunAsync(DrainPlan.InWords(reason)).ConfigureAwait(false);
        }

        return Done.Instance;
    }

    /// <summary>Keeps the links open once the ring has changed: Akka waits for its own gossip, and not for the handover of strict keys.</summary>
    private static async Task<Done> HandOverAsync(CoordinatedShutdown.Reason? reason, MeshRuntime runtime)
    {
        if (Drains(reason, runtime))
        {
            var drain = runtime.ManagedNode.Drain;
            await Task.WhenAll(drain.HandOverAsync(), drain.FlushAsync()).ConfigureAwait(false);
        }

        return Done.Instance;
    }

    private static async Task<Done> EndRoutesAsync(CoordinatedShutdown.Reason? reason, MeshRuntime runtime, RouteShutdown routes)
    {
        if (Drains(reason, runtime))
        {
            await routes.RunAsync().ConfigureAwait(false);
        }

        return Done.Instance;
    }

    private static bool Drains(CoordinatedShutdown.Reason? reason, MeshRuntime runtime) =>
        runtime.Node.Safeguards.IsOn(Safeguard.Drain) && DrainPlan.AppliesTo(reason);
}
