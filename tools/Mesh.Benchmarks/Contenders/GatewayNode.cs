using Mesh.Benchmarks.Http;
using Mesh.Node.Startup;
using Mesh.Node.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;

namespace Mesh.Benchmarks.Contenders;

/// <summary>A node of <see cref="GatewayContender"/>.</summary>
internal sealed class GatewayNode : IContenderNode
{
    private readonly NodeHost _host;
    private readonly HttpCaller _caller;
    private readonly ContenderPlace _place;
    private TelemetryCollection? _observed;

    /// <param name="host">The node, which has started.</param>
    /// <param name="caller">Sends requests to the first node.</param>
    /// <param name="place">The place of this process in the cluster.</param>
    internal GatewayNode(NodeHost host, HttpCaller caller, ContenderPlace place)
    {
        (_host, _caller, _place) = (host, caller, place);
        host.Services.GetRequiredService<MeterProvider>().Dispose(); // the measurement without telemetry has no listener for /metrics either
    }

    /// <inheritdoc/>
    public async Task ReadyAsync(CancellationToken cancellation)
    {
        await Probes.UntilAsync(() => Task.FromResult(_host.State.Readiness.IsReady && SeesAll()), cancellation);
        await Probes.AnsweredAsync(this, _place, cancellation);
    }

    /// <inheritdoc/>
    public void SwitchTelemetry(bool isOn)
    {
        _observed?.Dispose();
        _observed = isOn ? new TelemetryCollection(traces => traces.AddMeshTraces()) : null;
        GC.Collect(); // as in TracingNode
    }

    /// <inheritdoc/>
    public ValueTask<bool> EchoAsync(string key, byte[] payload) => _caller.EchoAsync(key, payload);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        await _host.DisposeAsync();
    }

    private bool SeesAll() => _host.State.View.Services.TryGetValue("echo", out var service) && service.Members.Length == _place.Nodes;
}
