using System.Collections.Immutable;
using System.Net;
using Mesh.Configuration;

namespace Mesh.Hosting;

/// <summary>A port to listen on, with its configuration keys.</summary>
internal sealed record ListeningPort(string HostKey, string Host, string PortKey, int Port)
{
    /// <summary>The address to listen on.</summary>
    internal IPEndPoint EndPoint => new(IPAddress.Parse(Host), Port);

    /// <summary>Those of a node without its gateway, except for the ports that a replica chooses itself.</summary>
    internal static ImmutableArray<ListeningPort> Of(MeshOptions options) =>
        [.. GetAll(options).Where(port => !options.FlexiblePorts.Contains(port.PortKey))];

    /// <summary>Returns all ports of a node without its gateway.</summary>
    internal static ImmutableArray<ListeningPort> GetAll(MeshOptions options) =>
    [
        new("mesh.node.bind-hostname", options.Node.BindHostname, ClusterOptionsReader.Port, options.Node.Port),
        new("mesh.node.bind-hostname", options.Node.BindHostname, ClusterOptionsReader.DataPort, options.Node.DataPort),
        new("petabridge.cmd.host", options.Pbm.Host, ClusterOptionsReader.PbmPort, options.Pbm.Port),
    ];
}
