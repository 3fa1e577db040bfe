namespace Mesh.TestKit.Time;

/// <summary>The clocks of a test's cluster.</summary>
/// <param name="services">The clock of services, which the test moves.</param>
/// <param name="cluster">The clock of heartbeats, leases and elections.</param>
/// <param name="real">The system's clock.</param>
internal sealed class ClusterClocks(TimeProvider services, TimeProvider cluster, TimeProvider real)
{
    /// <summary>The clock of services.</summary>
    public TimeProvider Services => services;

    /// <summary>The clock of heartbeats, leases and elections.</summary>
    public TimeProvider Cluster => cluster;

    /// <summary>The clock of requests and their deadlines: they end in real time, too. Real time must not count twice.</summary>
    public TimeProvider Requests { get; } = RunsInRealTime(services) ? services : new SummedTime(services, real);

    /// <summary>The clock of the actors of keys: they wait for the cluster, too.</summary>
    public TimeProvider Keys { get; } = new SummedTime(services, cluster);

    /// <inheritdoc cref="ServiceTimers"/>
    public ServiceTimers Timers { get; } = new();

    /// <summary>Whether a clock measures time as the system does. Such a clock may still report another date.</summary>
    public static bool RunsInRealTime(TimeProvider clock) =>
        clock.GetType().GetMethods()
            .Where(method => method.Name is nameof(TimeProvider.GetTimestamp) or nameof(TimeProvider.CreateTimer))
            .All(method => method.DeclaringType == typeof(TimeProvider));
}
