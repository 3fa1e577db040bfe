using System.Collections.Concurrent;

namespace Mesh.Telemetry;

/// <summary>Counts the requests of this node's callers to one service by result. Totals never decrease. Thread-safe.</summary>
/// <param name="service">The service's name.</param>
internal sealed class ServiceCalls(string service)
{
    /// <summary>The name for all services that are unknown to this node.</summary>
    public const string Other = "_other";

    private static readonly int Outcomes = (int)Enum.GetValues<Outcome>().Max() + 1;
    private static readonly int Reasons = (int)Enum.GetValues<Reason>().Max() + 1;

    private readonly StripedCount _replied = new(); // nearly all requests
    private readonly long[] _others = new long[Outcomes * Reasons];
    private readonly ConcurrentDictionary<(FollowUp Step, string Why), long> _followUps = new();
    private long _extraAttempts; // beyond one per request; may be negative
    private long _refused;
    private long _denied;

    public string Service => service;

    /// <summary>Requests that have ended, without those refused before they started.</summary>
    public long Ended => All() - Volatile.Read(ref _refused);

    /// <summary>Requests among them that ended with neither a reply nor a handler's refusal.</summary>
    public long Failed => Ended - _replied.Sum - Counts().Where(count => count.Outcome == Outcome.Refused).Sum(count => count.Count);

    /// <summary>How many times the requests were sent to a node.</summary>
    public long Attempts => Ended + Volatile.Read(ref _extraAttempts);

    /// <summary>Attempts followed by another: the request was retried, or rerouted to another node.</summary>
    public long Repeats => _followUps.Where(one => one.Key.Step is FollowUp.Retry or FollowUp.Reroute).Sum(one => one.Value);

    /// <summary>Retries that exceeded the retry budget.</summary>
    public long Denied => Volatile.Read(ref _denied);

    /// <summary>What happened after attempts that did not end their requests.</summary>
    public IEnumerable<(FollowUp Step, string Why, long Count)> FollowUps =>
        _followUps.Select(one => (one.Key.Step, one.Key.Why, one.Value));

    /// <summary>Counts a request that has ended.</summary>
    /// <param name="outcome">How it ended.</param>
    /// <param name="reason">Why it ended that way.</param>
    /// <param name="attempts">How many times it was sent.</param>
    public void End(Outcome outcome, Reason reason, int attempts)
    {
        if (outcome == Outcome.Replied)
        {
            _replied.Add();
        }
        else
        {
            Count(outcome, reason);
        }

        if (attempts != 1)
        {
            AddAttempts(attempts - 1);
        }
    }

    /// <summary>Adds the attempts of one half of a hedged request.</summary>
    public void AddAttempts(int attempts) => Interlocked.Add(ref _extraAttempts, attempts);

    /// <summary>Counts a request refused before it started.</summary>
    public void Refuse(Outcome outcome, Reason reason)
    {
        Count(outcome, reason);
        Interlocked.Increment(ref _refused);
    }

    /// <summary>Counts an attempt that did not end its request.</summary>
    /// <param name="step">What happens instead.</param>
    /// <param name="why">Why: one of a few fixed words.</param>
    public void CountFollowUp(FollowUp step, string why) => _followUps.AddOrUpdate((step, why), 1, static (_, count) => count + 1);

    /// <summary>Counts a retry that exceeded the budget.</summary>
    public void Deny() => Interlocked.Increment(ref _denied);

    /// <summary>
    /// Returns the number of requests for each outcome and reason that occurred, with those refused before they started.
    /// </summary>
    public IEnumerable<(Outcome Outcome, Reason Reason, long Count)> Counts()
    {
        if (_replied.Sum is > 0 and var replied)
        {
            yield return (Outcome.Replied, Reason.None, replied);
        }

        for (var i = 0; i < _others.Length; i++)
        {
            if (Volatile.Read(ref _others[i]) is > 0 and var count)
            {
                yield return ((Outcome)(i / Reasons), (Reason)(i % Reasons), count);
            }
        }
    }

    private long All() => Counts().Sum(count => count.Count);

    // A node of a later version may reply with values that are unknown here.
    private void Count(Outcome outcome, Reason reason) => Interlocked.Increment(
        ref _others[((int)outcome < Outcomes ? (int)outcome * Reasons : 0) + ((int)reason < Reasons ? (int)reason : 0)]);
}

/// <summary>What happens after an attempt that did not end its request.</summary>
internal enum FollowUp
{
    /// <summary>The request is sent again after a delay, within the retry budget.</summary>
    Retry,

    /// <summary>The request is sent to another node at once.</summary>
    Reroute,

    /// <summary>The request waits for its key's owner, or for a change of this node's view.</summary>
    Wait,

    /// <summary>The request is slow, and is sent to a second node as well.</summary>
    Hedge,
}
