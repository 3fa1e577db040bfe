using System.Diagnostics.Metrics;
using Mesh.FailureDetection;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Metrics of this node's opinion of each other member.</summary>
internal static class PeerMeter
{
    private static readonly SuspicionState[] States = Enum.GetValues<SuspicionState>();

    public static void Create(Meter meter, IMeshState mesh)
    {
        meter.CreateObservableGauge(
            "mesh.link.up",
            () => Each(mesh, peer => peer.Connected ? 1 : 0),
            "{state}",
            "Whether this node has a connection to the peer: 1 or 0.");
        meter.CreateObservableGauge(
            "mesh.link.round_trip",
            () => mesh.Peers.Where(peer => peer.RoundTrip is not null)
                .Select(peer => Labels.Of(peer.RoundTrip!.Value.TotalSeconds, Labels.Peer, peer.Node)),
            "s",
            "Smoothed round-trip time of pings to the peer.");
        meter.CreateObservableUpDownCounter(
            "mesh.peer.active",
            () => Each(mesh, peer => peer.InFlight),
            "{request}",
            "Requests sent to the peer that are waiting for a reply.");
        meter.CreateObservableGauge(
            "mesh.peer.phi",
            () => Each(mesh, peer => peer.Suspicion.Phi),
            "{phi}",
            "Suspicion level (phi) of the peer. It rises the longer the peer does not respond.");
        meter.CreateObservableGauge(
            "mesh.peer.state",
            () => mesh.Peers.SelectMany(peer => States.Select(state => Labels.Of(
                peer.Suspicion.State == state ? 1 : 0, Labels.Peer, peer.Node, Labels.State, EnumNames.Of(state)))),
            "{state}",
            "Health of the peer as this node sees it: 1 for the current state, and 0 for the other states.");
        meter.CreateObservableGauge(
            "mesh.peer.ejected",
            () => Ejected(mesh),
            "{service}",
            "Number of services for which this node avoids the peer after repeated failures.");
    }

    private static IEnumerable<Measurement<T>> Each<T>(IMeshState mesh, Func<PeerState, T> value)
        where T : struct => mesh.Peers.Select(peer => Labels.Of(value(peer), Labels.Peer, peer.Node));

    private static IEnumerable<Measurement<int>> Ejected(IMeshState mesh)
    {
        var ejected = mesh.Ejected;
        return mesh.Peers.Select(peer => peer.Node)
            .Append(mesh.NodeName)
            .Distinct()
            .Select(node => Labels.Of(ejected.Count(one => one.Node == node), Labels.Peer, node));
    }
}
