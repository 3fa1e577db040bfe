using Mesh.Gateway.Configuration;
using Mesh.Telemetry;

namespace Mesh.Gateway.Events;

/// <summary>The open event streams: limited in number, and ended when the gateway closes. Thread-safe.</summary>
internal sealed class EventStreams : IDisposable
{
    private readonly CancellationTokenSource _end = new();

    public EventStreams(GatewayOptions gateway, IHostApplicationLifetime lifetime, ILoggerFactory logs, TimeProvider clock)
    {
        Log = new(logs.CreateLogger("Mesh.Gateway"), clock);
        OfCluster = new(gateway.Limits.EventStreams, "event-streams", Ending);
        OfTopics = new(gateway.Limits.TopicStreams, "topic-streams", Ending);
        lifetime.ApplicationStopping.Register(End);
    }

    internal ThrottledLog Log { get; }

    /// <summary>Cancelled when all streams must end.</summary>
    internal CancellationToken Ending => _end.Token;

    /// <summary>The streams of <see cref="EventsEndpoint"/>.</summary>
    internal StreamLimit OfCluster { get; }

    /// <summary>The streams of <see cref="TopicEndpoint"/>. They count apart, so that users' pages don't lock operators out.</summary>
    internal StreamLimit OfTopics { get; }

    /// <summary>Ends all streams, because a stopping server would wait for them.</summary>
    internal void End()
    {
        try
        {
            _end.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // they have ended already
        }
    }

    public void Dispose() => _end.Dispose();
}
