using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>
/// Tracks when registrations with a time-to-live expire. Each node counts from when it saw the last heartbeat, so that clocks of
/// different nodes are never compared. Not thread-safe.
/// </summary>
internal sealed class RegistrationExpiry
{
    private Dictionary<string, Lifetime> _lifetimes = new(StringComparer.Ordinal);

    /// <summary>Updates the tracked entries; a heartbeat restarts the time-to-live.</summary>
    public void Update(IEnumerable<KeyValuePair<string, UpstreamEntry>> entries, TimeSpan now)
    {
        var before = _lifetimes;
        _lifetimes = entries
            .Where(entry => entry.Value is InstanceEntry { Instance.TimeToLive: not null })
            .Select(entry => (entry.Key, Entry: (InstanceEntry)entry.Value))
            .ToDictionary(
                entry => entry.Key,
                entry => before.TryGetValue(entry.Key, out var lifetime) && lifetime.Entry == entry.Entry
                    ? lifetime
                    : new Lifetime(entry.Entry, now + entry.Entry.Instance.TimeToLive!.Value, IsOver: false),
                StringComparer.Ordinal);
    }

    /// <summary>Whether an entry has expired.</summary>
    public bool IsExpired(string key) => _lifetimes.TryGetValue(key, out var lifetime) && lifetime.IsOver;

    /// <summary>
    /// Excludes a pause of this node, during which it could not receive heartbeats. No entry gets more than its full time-to-live.
    /// </summary>
    public void ExcludePause(TimeSpan pause, TimeSpan now)
    {
        if (pause <= TimeSpan.Zero)
        {
            return;
        }

        foreach (var (key, lifetime) in _lifetimes.ToArray())
        {
            var (postponed, latest) = (lifetime.Until + pause, now + lifetime.Entry.Instance.TimeToLive!.Value);
            _lifetimes[key] = lifetime with { Until = postponed < latest ? postponed : latest };
        }
    }

    /// <summary>Marks the entries whose time is over as expired, and returns their keys.</summary>
    public ImmutableArray<string> Expire(TimeSpan now)
    {
        ImmutableArray<string> over =
            [.. _lifetimes.Where(lifetime => !lifetime.Value.IsOver && lifetime.Value.Until <= now).Select(lifetime => lifetime.Key)];
        foreach (var key in over)
        {
            _lifetimes[key] = _lifetimes[key] with { IsOver = true };
        }

        return over;
    }

    private sealed record Lifetime(InstanceEntry Entry, TimeSpan Until, bool IsOver);
}
