using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>Schedules the DNS names that this node resolves. Not thread-safe; the caller supplies the time.</summary>
/// <param name="random">Spreads retries, so that names which fail together are not queried together each time.</param>
internal sealed class DnsScheduler(Random random)
{
    /// <summary>The shortest TTL used: each query costs the DNS servers, and each change is sent to all nodes.</summary>
    public static readonly TimeSpan MinTimeToLive = TimeSpan.FromSeconds(1);

    /// <summary>The longest TTL used, so that a server which moves before its TTL is over is noticed.</summary>
    public static readonly TimeSpan MaxTimeToLive = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan FirstRetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(30);
    private const int MaxConcurrentQueries = 64;

    private Dictionary<WatchedName, Schedule> _schedules = [];

    /// <summary>Whether this node resolves no names.</summary>
    public bool IsEmpty => _schedules.Count == 0;

    /// <summary>Replaces the names that this node resolves; added ones are due at once.</summary>
    public void Watch(IEnumerable<WatchedName> names, TimeSpan now)
    {
        var before = _schedules;
        _schedules = names.Distinct().ToDictionary(name => name, name => before.GetValueOrDefault(name) ?? new Schedule(now, 0, false));
    }

    /// <summary>
    /// Takes the names that are due, the longest overdue first. Call <see cref="QueryEnded"/> when the query of each has ended.
    /// </summary>
    public ImmutableArray<WatchedName> TakeDue(TimeSpan now)
    {
        var room = MaxConcurrentQueries - _schedules.Values.Count(schedule => schedule.IsRunning);
        ImmutableArray<WatchedName> due =
        [
            .. _schedules.Where(schedule => !schedule.Value.IsRunning && schedule.Value.At <= now)
                .OrderBy(schedule => schedule.Value.At)
                .Take(room)
                .Select(schedule => schedule.Key),
        ];
        foreach (var name in due)
        {
            _schedules[name] = _schedules[name] with { IsRunning = true };
        }

        return due;
    }

    /// <summary>
    /// Records the end of a query. After an answer the name is due again when its TTL is over; after a failure sooner, with a
    /// delay that grows with each further failure.
    /// </summary>
    public DnsChange QueryEnded(WatchedName name, DnsAnswer answer, TimeSpan now)
    {
        if (!_schedules.TryGetValue(name, out var schedule))
        {
            return DnsChange.Unwanted;
        }

        if (!answer.Servers.IsEmpty)
        {
            var wait =
                answer.TimeToLive < MinTimeToLive ? MinTimeToLive : answer.TimeToLive > MaxTimeToLive ? MaxTimeToLive : answer.TimeToLive;
            _schedules[name] = new Schedule(now + wait, 0, false);
            return schedule.Failures > 0 ? DnsChange.FoundAgain : DnsChange.Found;
        }

        var pause = FirstRetryDelay * Math.Pow(2, Math.Min(schedule.Failures, 10));
        pause = pause > MaxRetryDelay ? MaxRetryDelay : pause;
        _schedules[name] = new Schedule(now + (pause * (0.75 + (random.NextDouble() / 4))), schedule.Failures + 1, false);
        return schedule.Failures == 0 ? DnsChange.Lost : DnsChange.StillLost;
    }

    private sealed record Schedule(TimeSpan At, int Failures, bool IsRunning);
}

/// <summary>A DNS name of an upstream.</summary>
internal sealed record WatchedName(string Service, DnsName Name);

/// <summary>How an answer compares to the previous one.</summary>
internal enum DnsChange
{
    /// <summary>Resolved, like the last time.</summary>
    Found,

    /// <summary>Resolved, after failures.</summary>
    FoundAgain,

    /// <summary>The first failure.</summary>
    Lost,

    /// <summary>A further failure.</summary>
    StillLost,

    /// <summary>This node does not resolve the name any longer.</summary>
    Unwanted,
}
