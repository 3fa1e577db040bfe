using System.Net;
using System.Net.NetworkInformation;
using Mesh.Configuration;
using Mesh.Membership;

namespace Mesh.Hosting;

/// <summary>
/// Decides whether the only seed of a cluster may have left members behind when it last ended, for which it must listen before it
/// forms a new cluster. Only on a loopback hostname, where all of them run on this machine: it knows their connections.
/// </summary>
internal static class FormerCluster
{
    /// <summary>
    /// How long every system lists a connection after it was closed (TIME_WAIT; Linux: 60 s). A connection to a process that is frozen
    /// is listed until that process has closed it.
    /// </summary>
    private static readonly TimeSpan Remembered = TimeSpan.FromSeconds(30);

    /// <summary>Lets the node form a cluster at once if it has left no member behind.</summary>
    /// <param name="options">The node's options.</param>
    /// <param name="connections">Returns both ends of this machine's TCP connections, also of those just closed.</param>
    public static MeshOptions Judge(MeshOptions options, Func<IEnumerable<IPEndPoint>> connections)
    {
        var (node, lease) = (options.Node, options.Lease);
        var isSole = Voters.Of(node).Length == 1 && NodeRoles.IsVoter(node);
        return !options.Formation.Alone
            && isSole
            && NodeOptionsReader.IsLoopback(node.Hostname)
            && lease.Duration + lease.ExitAfter < Remembered // by then a member without its seed has ended
            && !connections().Any(end => IPAddress.IsLoopback(end.Address) && (end.Port == node.Port || end.Port == node.DataPort))
                ? options with { Formation = options.Formation with { Alone = true } }
                : options;
    }

    /// <summary>Returns both ends of this machine's TCP connections; the node's own port if they can't be read.</summary>
    public static IEnumerable<IPEndPoint> ConnectionsOfThisMachine(NodeOptions node)
    {
        try
        {
            return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
                .SelectMany(connection => new[] { connection.LocalEndPoint, connection.RemoteEndPoint });
        }
        catch (Exception fault)
            when (fault is NetworkInformationException or PlatformNotSupportedException or IOException or UnauthorizedAccessException)
        {
            return [new(IPAddress.Loopback, node.Port)];
        }
    }
}
