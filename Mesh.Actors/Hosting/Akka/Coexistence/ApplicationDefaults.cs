using Akka.Actor;
using Akka.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>The defaults that an application's actors rely on. Most are those of Akka.NET, which a node without such actors changes. Pure.</summary>
internal static class ApplicationDefaults
{
    private const string Shutdown = "akka.coordinated-shutdown";

    /// <summary>The default of <c>mesh.lease.exit-after</c>.</summary>
    private const int MinMarginSeconds = 15;

    /// <summary>The default of <c>down-all-when-unstable</c>, which also ends a side that keeps splitting.</summary>
    private const int MaxMarginSeconds = 30;

    /// <summary>The time that the host's own services get after the phases.</summary>
    private static readonly TimeSpan TimeForHost = TimeSpan.FromSeconds(5);

    /// <param name="given">The settings of the application and the deployment.</param>
    /// <param name="exitAfter">How long a node runs without a lease.</param>
    public static Config Create(Config given, TimeSpan exitAfter)
    {
        // Singletons and shards move this long after their node was removed. Its lease has ended before the removal, so the node exits within
        // exitAfter. Akka's margin is stable-after, which is too short for a side that keeps splitting and thereby postpones its own decision.
        var marginSeconds = Math.Clamp((int)Math.Ceiling(exitAfter.TotalSeconds), MinMarginSeconds, MaxMarginSeconds);

        // A phase ends as soon as its tasks have ended, so these timeouts slow down no shutdown that does not need them.
        var phaseTimeout = SettingsTree.Quote(given.GetString($"{Shutdown}.default-phase-timeout", "5s"));
        return ConfigurationFactory.ParseString($$"""
            akka.loglevel = INFO
            akka.cluster.log-info = off # Mesh logs the changes of membership
            akka.cluster.down-removal-margin = {{marginSeconds}}s
            akka.actor.ask-timeout = infinite
            {{Shutdown}} {
              default-phase-timeout = {{phaseTimeout}}
              phases {
                before-service-unbind.timeout = {{phaseTimeout}}
                service-unbind.timeout = {{phaseTimeout}}
                service-requests-done.timeout = {{phaseTimeout}}
                service-stop.timeout = {{phaseTimeout}}
                before-cluster-shutdown.timeout = {{phaseTimeout}}
                cluster-sharding-shutdown-region.timeout = 10s
                cluster-exiting.timeout = 10s
                before-actor-system-terminate.timeout = {{phaseTimeout}}
                actor-system-terminate.timeout = 10s
              }
            }
            """);
    }

    /// <summary>Returns how long the host must wait, so that it does not end the process in the middle of a phase.</summary>
    public static TimeSpan GetHostTimeout(Config system, CoordinatedShutdown shutdown) =>
        system.GetConfig($"{Shutdown}.phases").AsEnumerable().Aggregate(TimeForHost, (sum, phase) => sum + shutdown.Timeout(phase.Key));
}
