using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Identity;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Serialization;
using Mesh.Transport;

namespace Mesh.Hosting;

/// <summary>The steps of a node's startup that exist only in replica mode.</summary>
internal static class ReplicaHosting
{
    /// <summary>Whether the node is a replica, or would be a replica if a test host had not given it seeds.</summary>
    public static bool IsReplicaApplication(MeshOptions options, bool hasSeedsOfTest) =>
        options.Node.IsReplica || (options.ComparesReads && hasSeedsOfTest);

    /// <summary>Returns an error for each service whose guarantee would be weaker in replica mode.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="hasSeedsOfTest">Whether a test host has given the node its seeds. A test then fails where the application would.</param>
    /// <param name="safeguards">Only tests switch safeguards off.</param>
    public static IEnumerable<string> ValidateServices(MeshOptions options, bool hasSeedsOfTest, Safeguards safeguards)
    {
        if (!IsReplicaApplication(options, hasSeedsOfTest) || !safeguards.IsOn(Safeguard.RefuseStrictInMemory))
        {
            return [];
        }

        return options.Services.Where(service => service is { IsStrict: true, IsDurable: false }).Select(service =>
            $"The service '{service.Name}' keeps its state in memory with strict affinity, which replica mode ({ClusterOptionsReader.Postgres}) "
            + "cannot guarantee: two nodes could serve the same key. "
            + (DurableServices.FindStateType(service) is null
                ? $"Keep the state in an IState<T>, or set mesh.services.{service.Name}.affinity = preferred, or use mesh.node.seeds."
                : $"Set mesh.services.{service.Name}.state = auto, or use mesh.node.seeds."));
    }

    /// <summary>Creates the certificate of a replica without <c>mesh.tls</c>. It lasts as long as the node runs.</summary>
    public static TlsIdentity CreateIdentity(NodeOptions node, NodeDirectory directory) =>
        TlsIdentity.CreatePinned(new CertificateSubject(node.Name, [Roles.Node]), directory.TrustsCertificate, TimeProvider.System);

    /// <summary>Applies the <see cref="GossipPace"/> and the <see cref="GossipIntake"/>, unless the deployment has its own interval or scheduler.</summary>
    public static void PaceGossip(ActorSystem system, Func<MeshView> getView, DataPlane plane)
    {
        if (system.Scheduler is TicklessScheduler scheduler && Cluster.Get(system).Settings.GossipInterval == GossipPace.Interval)
        {
            var pace = new GossipPace();
            scheduler.SkipsMessage = message => message.GetType() == GossipPace.TickType
                ? !pace.TryBeginRound(getView().Version, plane.ReplicaDoubt)
                : message.GetType() == GossipPace.ExtraTickType && plane.ReplicaDoubt > 1;

            var intake = new GossipIntake();
            ClusterSerializer.FilterGossip(
                system, () => intake.TryAdmit(plane.IsOverloadedReplica, getView().Members.Length, plane.Clock.Monotonic()));
        }
    }

    /// <summary>Takes the ports that are not configured, and replaces those that are in use with free ports.</summary>
    /// <exception cref="MeshConfigurationException">The node cannot listen on its address.</exception>
    public static MeshOptions ChoosePorts(MeshOptions options, HeldPorts held)
    {
        var ports = ListeningPort.GetAll(options)
            .ToDictionary(port => port.PortKey, port => options.FlexiblePorts.Contains(port.PortKey) ? Take(port) : port.Port);
        return options with
        {
            Node = options.Node with { Port = ports[ClusterOptionsReader.Port], DataPort = ports[ClusterOptionsReader.DataPort] },
            Pbm = options.Pbm with { Port = ports[ClusterOptionsReader.PbmPort] },
        };

        int Take(ListeningPort port)
        {
            try
            {
                return held.HoldPreferredOrFree(port.EndPoint);
            }
            catch (SocketException exception)
            {
                throw new MeshConfigurationException([$"{port.HostKey} is {port.Host}; it must be an address of this machine ({exception.Message})."]);
            }
        }
    }
}
