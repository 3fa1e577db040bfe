using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Mesh.Inspection;

namespace Mesh.Telemetry;

/// <summary>
/// A bounded queue of events for one client. Writers never wait: if the queue is full, an event is dropped,
/// and the client sees how many are missing.
/// </summary>
/// <param name="capacity">The most events in the queue; 1 or more.</param>
internal sealed class Feed<T>(int capacity)
{
    private readonly Lock _gate = new();
    private readonly Channel<(T Item, long LostBefore)> _channel =
        Channel.CreateBounded<(T, long)>(new BoundedChannelOptions(capacity) { SingleReader = true });

    private long _lost;

    /// <summary>Adds an event, or drops it if the queue is full. Thread-safe.</summary>
    public void Offer(T item)
    {
        lock (_gate)
        {
            _lost = _channel.Writer.TryWrite((item, _lost)) ? 0 : _lost + 1;
        }
    }

    /// <summary>
    /// Returns all events as they come, with the number of dropped ones in their place, until cancelled. For one reader.
    /// </summary>
    public async IAsyncEnumerable<Output> ReadAllAsync(
        Func<T, Output> show, [EnumeratorCancellation] CancellationToken cancellation)
    {
        while (await _channel.Reader.WaitToReadAsync(cancellation).ConfigureAwait(false))
        {
            while (_channel.Reader.TryRead(out var next))
            {
                if (next.LostBefore > 0)
                {
                    yield return Lost(next.LostBefore);
                }

                yield return show(next.Item);
            }

            if (TakeLost() is > 0 and var lost)
            {
                yield return Lost(lost);
            }
        }
    }

    private long TakeLost()
    {
        lock (_gate)
        {
            var lost = _lost;
            _lost = 0;
            return lost;
        }
    }

    private static Output Lost(long count) => new(
        new JsonObject { ["lost"] = count },
        [Output.LineOf(new OutputSpan(TextOf(count), Tone.Doubtful))]);

    private static string TextOf(long count) => count == 1
        ? "... 1 line was dropped here, because this client did not read the output fast enough"
        : string.Create(
            CultureInfo.InvariantCulture,
            $"... {count:N0} lines were dropped here, because this client did not read the output fast enough");
}
