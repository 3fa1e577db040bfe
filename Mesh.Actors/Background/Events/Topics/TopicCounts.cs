using System.Collections.Immutable;

namespace Mesh.Background;

/// <summary>The counters of a topic on one node.</summary>
/// <param name="Events">The events that its keys have numbered here.</param>
/// <param name="Listeners">The current number of listeners on this node.</param>
/// <param name="CutOff">The listeners that were too slow.</param>
/// <param name="Dropped">The transient events of this node that may not have reached their topic key.</param>
internal readonly record struct TopicCount(long Events, int Listeners, long CutOff, long Dropped = 0);

/// <summary>
/// Counts by topic. Listeners may name any topic, so a topic without events is removed together with its last listener. Thread-safe.
/// </summary>
internal sealed class TopicCounts
{
    private readonly Dictionary<string, TopicCount> _counts = []; // also the lock

    public ImmutableSortedDictionary<string, TopicCount> Read()
    {
        lock (_counts)
        {
            return _counts.ToImmutableSortedDictionary(StringComparer.Ordinal);
        }
    }

    public void OnPublished(string topic, int events = 1) => Add(topic, new(events, 0, 0));

    public void OnDropped(string topic, int events) => Add(topic, new(0, 0, 0, Dropped: events));

    public void OnListeners(string topic, int change) => Add(topic, new(0, change, 0));

    public void OnCutOff(string topic) => Add(topic, new(0, 0, CutOff: 1));

    private void Add(string topic, in TopicCount delta)
    {
        lock (_counts)
        {
            var count = _counts.GetValueOrDefault(topic);
            _counts[topic] = count = new(
                count.Events + delta.Events, count.Listeners + delta.Listeners, count.CutOff + delta.CutOff, count.Dropped + delta.Dropped);
            if (count == default)
            {
                _counts.Remove(topic);
            }
        }
    }
}
