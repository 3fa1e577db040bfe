using System.Diagnostics.Metrics;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of this node's lease.</summary>
internal static class LeaseMeter
{
    public static void Create(Meter meter, NodeLeases leases, TimeProvider clock)
    {
        meter.CreateObservableGauge(
            "mesh.lease.held",
            () => leases.Own.Holds(clock.Monotonic()) ? 1 : 0,
            "{state}",
            "Whether this node has a lease from a quorum and can run stateful requests: 1 or 0.");
        meter.CreateObservableGauge(
            "mesh.lease.time_left",
            () => TimeLeft(leases, clock.Monotonic()),
            "s",
            "Time until this node's lease expires unless the voters renew it.");
        meter.CreateObservableUpDownCounter(
            "mesh.lease.voters",
            () => Voters(leases, clock.Monotonic()),
            "{node}",
            "Number of voters, by whether they currently grant this node a lease.");
    }

    private static double TimeLeft(NodeLeases leases, TimeSpan now) => leases.Own.End switch
    {
        var end when end == TimeSpan.MaxValue => double.PositiveInfinity,
        var end when end <= now => 0, // includes TimeSpan.MinValue
        var end => (end - now).TotalSeconds,
    };

    private static IEnumerable<Measurement<int>> Voters(NodeLeases leases, TimeSpan now)
    {
        var state = leases.Own.StateAt(now);
        yield return Labels.Of(state.Answering, Labels.Voter, "granting");
        yield return Labels.Of(state.Voters - state.Answering, Labels.Voter, "silent");
    }
}
