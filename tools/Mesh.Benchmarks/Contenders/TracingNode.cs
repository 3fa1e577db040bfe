using System.Diagnostics;
using Mesh.Node.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Benchmarks.Contenders;

/// <summary>
/// Sends requests through <see cref="MeshClient"/>, as <see cref="SendingNode"/> does. One in a hundred, chosen at random,
/// belongs to a recorded trace, as with a root sampler of 1 %; the others have no activity. The caller's own span is started
/// once, so that only the cost of Mesh is measured. Without telemetry no random numbers are drawn.
/// </summary>
internal sealed class TracingNode(IHost host, ContenderPlace place) : MeshContenderNode(host, place), IContenderNode
{
    /// <summary>The name of the source of the caller's own span.</summary>
    internal const string SourceName = "Mesh.Benchmarks";

    private const uint OneOf = 100;

    private static readonly ActivitySource Source = new(SourceName);

    [ThreadStatic]
    private static uint _chance;

    private readonly MeshClient _client = host.Services.GetRequiredService<MeshClient>();
    private TelemetryCollection? _observed;
    private Activity? _caller;

    /// <inheritdoc/>
    public void SwitchTelemetry(bool isOn)
    {
        _caller?.Dispose();
        _observed?.Dispose();
        _observed = isOn ? new TelemetryCollection(traces => traces.AddMeshTraces().AddSource(SourceName)) : null;
        _caller = Source.StartActivity("caller");
        Activity.Current = null;
        GC.Collect(); // the switch leaves megabytes of garbage, unlike in a deployment where telemetry is always on
    }

    /// <inheritdoc/>
    protected override ValueTask<RequestResult> SendAsync(string key, byte[] payload)
    {
        if (_caller is null || Chance() % OneOf != 0)
        {
            return _client.SendAsync(Service, key, payload, Options);
        }

        Activity.Current = _caller;
        try
        {
            return _client.SendAsync(Service, key, payload, Options);
        }
        finally
        {
            Activity.Current = null;
        }
    }

    /// <summary>Xorshift: a shared generator would cost more than what is measured.</summary>
    private static uint Chance()
    {
        var chance = _chance == 0 ? (uint)Environment.CurrentManagedThreadId * 2_654_435_761 : _chance;
        chance ^= chance << 13;
        chance ^= chance >> 17;
        chance ^= chance << 5;
        return _chance = chance;
    }
}
