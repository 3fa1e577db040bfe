using Mesh.Contracts;

namespace Mesh.Keys;

/// <summary>What a timer calls, and when.</summary>
/// <param name="Payload">The method's name and its arguments.</param>
/// <param name="Metadata">The context of the request that started the timer; null for none.</param>
/// <param name="Interval">The period, or the delay of a timer that ticks once.</param>
/// <param name="Repeats">Whether the timer is periodic.</param>
internal sealed record TimerSetting(byte[] Payload, RequestMetadata? Metadata, TimeSpan Interval, bool Repeats)
{
    /// <summary>The time until the first tick.</summary>
    public TimeSpan FirstDelay { get; init; } = Interval;
}

/// <summary>One tick that is due.</summary>
/// <param name="Name">The timer's name.</param>
/// <param name="Setting">What to call.</param>
/// <param name="Skipped">How many further ticks were due, and are dropped.</param>
internal readonly record struct TimerTick(string Name, TimerSetting Setting, long Skipped);

/// <summary>Decides when the timers of one key tick. All times are monotonic. Not thread-safe.</summary>
internal sealed class TimerTable
{
    private readonly List<Entry> _entries = new(1);

    public int Count => _entries.Count;

    public IEnumerable<string> Names => _entries.Select(entry => entry.Name);

    /// <summary>When the next tick is due; null if there are no timers.</summary>
    public TimeSpan? NextDue => FindNext()?.Due;

    /// <summary>Starts, replaces or, with a null setting, stops a timer.</summary>
    public void Set(string name, TimerSetting? setting, TimeSpan now)
    {
        var existing = _entries.Find(entry => entry.Name == name);
        if (existing is not null)
        {
            _entries.Remove(existing);
        }

        if (setting is not null)
        {
            var keepsPhase = setting.Repeats && existing?.Setting is { Repeats: true } before && before.Interval == setting.Interval;
            _entries.Add(new(name, setting) { Due = keepsPhase ? existing!.Due : now + setting.FirstDelay });
        }
    }

    public void Clear() => _entries.Clear();

    /// <summary>Returns the tick that has been due for the longest time, and schedules the timer's next tick; null if none is due.</summary>
    public TimerTick? TakeDue(TimeSpan now)
    {
        if (FindNext() is not { } entry || entry.Due > now)
        {
            return null;
        }

        if (!entry.Setting.Repeats)
        {
            _entries.Remove(entry);
            return new(entry.Name, entry.Setting, Skipped: 0);
        }

        var skipped = (now - entry.Due).Ticks / entry.Setting.Interval.Ticks;
        entry.Due += TimeSpan.FromTicks(entry.Setting.Interval.Ticks * (skipped + 1));
        return new(entry.Name, entry.Setting, skipped);
    }

    private Entry? FindNext()
    {
        Entry? next = null;
        foreach (var entry in _entries)
        {
            next = next is null || entry.Due < next.Due ? entry : next;
        }

        return next;
    }

    private sealed class Entry(string name, TimerSetting setting)
    {
        public string Name => name;

        public TimerSetting Setting => setting;

        public TimeSpan Due { get; set; }
    }
}
