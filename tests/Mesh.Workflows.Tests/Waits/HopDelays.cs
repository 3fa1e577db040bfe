using System.Diagnostics;
using System.Diagnostics.Tracing;
using System.Net.Sockets;

namespace Mesh.Workflows.Tests.Waits;

/// <summary>Delays half of the items that Mesh and its services queue by up to 200 ms, as a busy machine does.</summary>
internal sealed class HopDelays(int seed) : EventListener
{
    private const int EnqueueEvent = 30, DequeueEvent = 31;

    private readonly Random _random = new(seed);
    private readonly Dictionary<long, TimeSpan> _delays = []; // also the lock

    // Polling an unused socket blocks in native code. Unlike a sleeping thread, the thread then looks like one that waits for a processor.
    private static readonly Socket Unused = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

    public int Count { get; private set; }

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Diagnostics.Eventing.FrameworkEventSource")
        {
            EnableEvents(eventSource, EventLevel.Verbose, (EventKeywords)0x2);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventId: EnqueueEvent, Payload: [long queued] } && IsQueuedByMesh())
        {
            Plan(queued);
        }
        else if (eventData is { EventId: DequeueEvent, Payload: [long taken] } && Take(taken) is { } delay)
        {
            Unused.Poll(delay, SelectMode.SelectRead);
        }
    }

    /// <summary>Excludes the items of the kit's own waits. Delaying those would give late work more time.</summary>
    private static bool IsQueuedByMesh() => new StackTrace().GetFrames()
        .Select(frame => frame.GetMethod()?.DeclaringType)
        .Where(type => type != typeof(HopDelays) && type?.Assembly != typeof(object).Assembly && type?.Assembly != typeof(MeshTestCluster).Assembly)
        .FirstOrDefault() is { Namespace: { } name } caller
        && name.StartsWith("Mesh", StringComparison.Ordinal) && caller.FullName?.Contains(nameof(DelayedHopTests), StringComparison.Ordinal) != true;

    private void Plan(long item)
    {
        lock (_delays)
        {
            if (_random.Next(2) == 0)
            {
                Count++;
                _delays[item] = TimeSpan.FromMilliseconds(_random.Next(1, 201));
            }
        }
    }

    private TimeSpan? Take(long item)
    {
        lock (_delays)
        {
            return _delays.Remove(item, out var delay) ? delay : null;
        }
    }
}
