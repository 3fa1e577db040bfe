using Mesh.Keys;

namespace Mesh.Background;

/// <summary>The transient events of one call, which leave after its commit. Thread-safe.</summary>
/// <param name="work">The call.</param>
/// <param name="publisher">Sends the events.</param>
internal sealed class TransientEventPart(UnitOfWork work, TransientPublisher publisher) : WorkPart
{
    /// <summary>
    /// A call with more bytes of events ends its batch of calls. The events of a batch are sent at once, and must fit into
    /// <see cref="TransientQueue.MaxBytes"/>.
    /// </summary>
    private const int MaxSharedBytes = 32 * 1024;

    private readonly List<(TopicKey To, byte[] Json)> _events = [];
    private int _bytes;

    /// <exception cref="InvalidOperationException">The call is read-only or has ended, or its events exceed the limit.</exception>
    public static void Add(UnitOfWork work, TransientPublisher publisher, in TopicKey to, byte[] json)
    {
        lock (work.Access)
        {
            work.Access.ThrowIfReadOnly("Events cannot be published or subscribed to");
            var part = work.FindPart<TransientEventPart>() ?? work.GetPart(call => new TransientEventPart(call, publisher));
            part.Add(to, json);
        }
    }

    public override Undo MarkSends()
    {
        var (count, bytes) = (_events.Count, _bytes);
        return () =>
        {
            lock (work.Access)
            {
                _bytes = bytes;
                _events.RemoveRange(count, _events.Count - count);
            }
        };
    }

    public override void Apply()
    {
        work.Target.AfterCommit(PublishAll);
        work.Target.AfterUnknownOutcome(ReportGaps);
        if (_bytes > MaxSharedBytes)
        {
            work.Target.EndBatch();
        }
    }

    private void Add(in TopicKey to, byte[] json)
    {
        var bytes = _bytes + TransientQueue.GetSize(json);
        if (bytes > TransientQueue.MaxBytes)
        {
            throw new InvalidOperationException(
                $"Cannot publish to '{to.Topic}': the transient events of this request would have {bytes} bytes; the maximum is "
                + $"{TransientQueue.MaxBytes}. Publish fewer events, or use IMesh.PublishAsync.");
        }

        _bytes = bytes;
        _events.Add((to, json));
    }

    /// <summary>Reports a gap for each event. If a commit with an unknown outcome has succeeded, no retry publishes the events.</summary>
    private void ReportGaps()
    {
        foreach (var (to, _) in _events)
        {
            publisher.ReportGap(to);
        }
    }

    private void PublishAll()
    {
        foreach (var (to, json) in _events)
        {
            _ = publisher.Publish(to, json); // a key never waits for room: the queue drops what exceeds its limit
        }
    }
}
