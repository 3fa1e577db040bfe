using System.Diagnostics.Tracing;
using System.Net.Sockets;

namespace Mesh.Workflows.Tests.Waits;

/// <summary>Delays every third item of the process's thread pool, on average, by up to 200 ms, as a busy machine does.</summary>
internal sealed class HopDelays(int seed) : EventListener
{
    private const int DequeueEvent = 31;

    private readonly Random _random = new(seed);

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
        TimeSpan delay;
        lock (_random)
        {
            if (eventData.EventId != DequeueEvent || _random.Next(3) != 0)
            {
                return;
            }

            Count++;
            delay = TimeSpan.FromMilliseconds(_random.Next(1, 201));
        }

        Unused.Poll(delay, SelectMode.SelectRead);
    }
}
