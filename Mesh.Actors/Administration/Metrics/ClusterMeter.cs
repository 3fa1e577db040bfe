using System.Diagnostics.Metrics;
using Akka.Cluster;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of members and rings.</summary>
internal static class ClusterMeter
{
    private static readonly MemberStatus[] Statuses = [.. Enum.GetValues<MemberStatus>().Where(status => status != MemberStatus.Removed)];

    public static void Create(Meter meter, IMeshState state, MemberStatusCounts counts)
    {
        meter.CreateObservableUpDownCounter(
            "mesh.member.count",
            () => Statuses.Select(status => Labels.Of(
                state.View.Members.Count(member => member.Status == status), Labels.Status, EnumNames.Of(status))),
            "{member}",
            "Number of cluster members, by status.");
        meter.CreateObservableUpDownCounter(
            "mesh.member.unreachable",
            () => state.View.Members.Count(member => !member.Reachable),
            "{member}",
            "Number of members that the cluster's failure detector considers unreachable.");
        meter.CreateObservableCounter(
            "mesh.membership.changes",
            () => counts.Counts.Select(one => Labels.Of(one.Count, Labels.Status, EnumNames.Of(one.Status))),
            "{change}",
            "Number of times that a cluster member changed its status, by new status.");
        meter.CreateObservableGauge(
            "mesh.ring.version",
            () => Each(state, service => service.RingVersion),
            "{version}",
            "Version of the service's hash ring on this node. It increases with each change of the ring.");
        meter.CreateObservableGauge(
            "mesh.ring.digests",
            () => Each(state, service => state.DigestsOf(service.Name).DistinctBy(report => report.Digest).Count()),
            "{digest}",
            "Number of different hash rings that the nodes report for the service. 1 means that the nodes agree.");
        meter.CreateObservableGauge(
            "mesh.ring.share_ratio", () => Shares(state), "1", "Fraction of the service's keys that this node owns, from 0 to 1.");
    }

    private static IEnumerable<Measurement<T>> Each<T>(IMeshState state, Func<ServiceView, T> value)
        where T : struct => state.View.Services.Values.Select(service => Labels.Of(value(service), Labels.Service, service.Name));

    /// <summary>
    /// This node's own share only: if every node reported all shares, the number of series would
    /// grow with the square of the nodes.
    /// </summary>
    private static IEnumerable<Measurement<double>> Shares(IMeshState state) =>
        from service in state.View.Services.Values
        from place in Enumerable.Range(0, service.Ring.Members.Length)
        where service.Ring.Members[place].Name == state.NodeName
        select Labels.Of(service.Ring.ShareOf(place), Labels.Service, service.Name, Labels.Node, state.NodeName);
}
