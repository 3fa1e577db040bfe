using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Administration;

/// <summary>
/// Activity of one node over the last minutes, second by second, and the events that it observed. Bounded. Thread-safe.
/// </summary>
internal sealed class NodeHistory(TimeProvider clock)
{
    /// <summary>Most samples kept; one is taken per second.</summary>
    public const int MaxSamples = 180;

    /// <summary>Most events kept.</summary>
    public const int MaxEvents = 500;

    /// <summary>Longest event text kept; longer ones are cut.</summary>
    public const int MaxText = 1_000;

    private readonly Lock _gate = new();
    private readonly Recent<Sample> _samples = new(MaxSamples);
    private readonly Recent<ReportedEvent> _events = new(MaxEvents);
    private ImmutableDictionary<string, TimeSpan> _suspects = ImmutableDictionary<string, TimeSpan>.Empty;
    private NodeTotals? _before;
    private long _starved;

    /// <summary>
    /// Raised after an event was recorded or this node's view of the cluster changed, on the thread that caused it.
    /// </summary>
    public event Action? Changed;

    /// <summary>The peers that this node suspects, and since when on the monotonic clock.</summary>
    public ImmutableDictionary<string, TimeSpan> Suspects => Volatile.Read(ref _suspects);

    /// <summary>The members that were recently removed. Only the history's actor sets them.</summary>
    public DepartedMembers Departed { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = DepartedMembers.None;

    /// <summary>How long this node's work was held up when it last raised its detection thresholds.</summary>
    public TimeSpan Starved
    {
        get => new(Volatile.Read(ref _starved));
        set => Volatile.Write(ref _starved, value.Ticks);
    }

    /// <summary>Records events that have just occurred.</summary>
    public void Record(params IEnumerable<ObservedEvent> events)
    {
        var any = false;
        lock (_gate)
        {
            foreach (var observed in events)
            {
                any = true;
                _events.Add(number => new(
                    number, clock.Monotonic().TotalSeconds, EnumNames.Of(observed.Kind), observed.Subject, Cut(observed.Text), observed.Occurrence));
            }
        }

        if (any)
        {
            Changed?.Invoke();
        }
    }

    /// <summary>Records that this node starts or stops suspecting a peer.</summary>
    public void SetSuspect(string peer, bool isSuspect) => ImmutableInterlocked.Update(
        ref _suspects,
        (suspects, now) => !isSuspect ? suspects.Remove(peer) : suspects.ContainsKey(peer) ? suspects : suspects.Add(peer, now),
        clock.Monotonic());

    /// <summary>Reports that this node's view of the cluster has changed.</summary>
    public void NotifyChanged() => Changed?.Invoke();

    /// <summary>Adds a sample from the current totals; to be called about once a second.</summary>
    public void AddTotals(NodeTotals totals)
    {
        lock (_gate)
        {
            if (_before is { } before && totals.At > before.At)
            {
                _samples.Add(number => Sample.Between(number, before, totals));
            }

            _before = totals;
        }
    }

    /// <summary>Returns the samples and events after the given numbers, oldest first.</summary>
    public (ImmutableArray<Sample> Samples, ImmutableArray<ReportedEvent> Happenings) GetSince(long sample, long happening, int mostSamples)
    {
        lock (_gate)
        {
            return ([.. _samples.After(sample, mostSamples)], [.. _events.After(happening, MaxEvents)]);
        }
    }

    private static string Cut(string text) => text.Length <= MaxText ? text : $"{text.AsSpan(0, MaxText - 1)}…";
}
