using System.Collections.Immutable;
using System.Globalization;
using Mesh.Benchmarks.Http;
using Mesh.Configuration;
using Mesh.Node.Startup;

namespace Mesh.Benchmarks.Contenders;

/// <summary>
/// Three nodes as <c>Mesh.Node</c> runs them, with their gateways. The outside caller sends requests to one of them over
/// HTTP/1.1.
/// </summary>
internal sealed class GatewayContender : IContender
{
    private const int ControlPort = 0;
    private const int DataPort = 1;
    private const int PbmPort = 2;
    private const int GatewayPort = 3;

    private GatewayContender(string name, string what) =>
        (Name, Description) = (name, $"Mesh.Node's gateway, HTTP/1.1, a connection for each request in flight{what}");

    /// <summary>The nodes without telemetry.</summary>
    internal static GatewayContender Alone { get; } = new("mesh-gateway", string.Empty);

    /// <summary>The same nodes with metrics that are collected each second, and traces of 1 % of the requests.</summary>
    internal static GatewayContender Observed { get; } = new(
        "mesh-gateway-observed",
        ", OpenTelemetry collects metrics each second, and the gateway records 1 % of the traces (mesh.telemetry.traces.sample)");

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Description { get; }

    /// <inheritdoc/>
    public ImmutableDictionary<string, string?> Environment => Contenders.TelemetryCollection.Environment;

    /// <inheritdoc/>
    public async Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation)
    {
        var caller = new HttpCaller(place.PortOf(0, GatewayPort), HttpServer.Gateway.Path);
        if (!place.HostsKeys)
        {
            return caller;
        }

        var (plans, faults) = NodePlans.Read(
            1, [HoconSource.FromFile(Path.Combine(AppContext.BaseDirectory, "hocon", "node.conf"))], SettingsOf(place).GetValueOrDefault);
        if (!faults.IsEmpty)
        {
            throw new InvalidOperationException(string.Join(' ', faults));
        }

        var host = new NodeHost(plans[0]);
        await host.StartAsync();
        return new GatewayNode(host, caller, place);
    }

    private static Dictionary<string, string?> SettingsOf(ContenderPlace place) => new()
    {
        ["MESH_NODE_NAME"] = $"node{place.Index}",
        ["MESH_PORT"] = Text(place.Port(ControlPort)),
        ["MESH_DATA_PORT"] = Text(place.Port(DataPort)),
        ["MESH_PBM_PORT"] = Text(place.Port(PbmPort)),
        ["MESH_GATEWAY_PORT"] = Text(place.Port(GatewayPort)),
        ["MESH_STATE_STORE"] = "memory",
        ["MESH_SEEDS"] = string.Join(',', Enumerable.Range(0, place.Nodes).Select(index => $"127.0.0.1:{place.PortOf(index, ControlPort)}")),
    };

    private static string Text(int port) => port.ToString(CultureInfo.InvariantCulture);
}
