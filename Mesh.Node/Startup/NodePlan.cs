using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Gateway.Configuration;
using Mesh.Hosting;
using Mesh.Node.Telemetry;
using Mesh.Primitives;
using Mesh.Upstreams;

namespace Mesh.Node.Startup;

/// <summary>A node to run, with its validated configuration.</summary>
/// <param name="Config">The whole configuration.</param>
/// <param name="Options">The runtime's options.</param>
/// <param name="Gateway">The gateway's options.</param>
/// <param name="Upstreams">The upstreams that the configuration declares, and how the gateway forwards to them.</param>
/// <param name="Telemetry">Where telemetry is exported to.</param>
internal sealed record NodePlan(Config Config, MeshOptions Options, GatewayOptions Gateway, UpstreamOptions Upstreams, TelemetryOptions Telemetry)
{
    internal string Name => Options.Node.Name;

    /// <summary>Whether the node has the default store of the Development environment.</summary>
    internal bool IsDevelopment { get; init; }

    /// <summary>
    /// Variables and sections that nothing reads, a sentence each; see <see cref="UnknownVariables"/> and <see cref="UnreadSections"/>.
    /// They concern the whole process, and its first node logs them.
    /// </summary>
    internal ImmutableArray<string> Unread { get; init; } = [];

    /// <summary>Whether this node is one of several, and a file or a variable sets a log level, even if the value equals the default.</summary>
    internal bool HasExplicitLogLevel { get; init; }

    /// <summary>The filter of the terminal that the nodes of this process share; null to print the whole log.</summary>
    internal TerminalLog? Terminal { get; init; }

    /// <summary>The addresses of this node's gateway, for the detection of forwarding loops.</summary>
    internal GatewayEntry GatewayEntry => new(
        [.. new[] { Gateway.Host, Options.Node.Hostname }
            .Where(host => host is not ("0.0.0.0" or "::")).Distinct(HostName.Comparer)], Gateway.Ports);

    /// <summary>Each endpoint that the node will listen on, with its configuration keys.</summary>
    internal IEnumerable<ListeningPort> Endpoints =>
    [
        .. ListeningPort.Of(Options),
        new("mesh.gateway.host", Gateway.Host, "mesh.gateway.port", Gateway.Port),
        .. Gateway.Http2Port == 0
            ? Array.Empty<ListeningPort>()
            : [new("mesh.gateway.host", Gateway.Host, "mesh.gateway.http2-port", Gateway.Http2Port)],
    ];
}
