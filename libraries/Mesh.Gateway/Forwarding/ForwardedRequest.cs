using System.Runtime.InteropServices;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Routing;
using Mesh.Upstreams;

namespace Mesh.Gateway.Forwarding;

/// <summary>
/// One HTTP request on its way to an upstream, with everything that is decided about it. It keeps the settings that it began
/// with. Not shared between requests.
/// </summary>
internal sealed class ForwardedRequest : IDisposable
{
    private static readonly HttpRequestOptionsKey<ForwardedRequest> Option = new("mesh-forwarded-request");
    private static ulong _turns;

    private readonly RetryOptions _retry;
    private readonly ulong _position;
    private readonly List<string> _tried = [];
    private bool _hasBudget;

    internal ForwardedRequest(UpstreamRoutes routes, RetryOptions retry, string? key, bool idempotent)
    {
        (Routes, _retry, Key, Idempotent) = (routes, retry, key, idempotent);
        _position = key is null ? Interlocked.Increment(ref _turns) : Ring.PositionOf(key);
    }

    internal UpstreamRoutes Routes { get; }

    /// <summary>The key, or null.</summary>
    internal string? Key { get; }

    /// <summary>Whether sending it twice does no harm.</summary>
    internal bool Idempotent { get; }

    /// <summary>The path and query that an instance is asked for.</summary>
    internal required string PathAndQuery { get; init; }

    /// <summary>Time limit until the response's headers arrive.</summary>
    internal required TimeSpan Deadline { get; init; }

    /// <summary>Whether it has a body, perhaps an empty one of unknown length.</summary>
    internal required bool HasBody { get; init; }

    /// <summary>Its body, if it was buffered so that it can be sent again; null for none, or for a streamed one.</summary>
    internal byte[]? Body { get; init; }

    /// <summary>The latest attempt; after a hedge, the one that counts.</summary>
    internal Attempt? Current { get; private set; }

    /// <summary>Number of times that it was sent to an instance.</summary>
    internal int Attempts { get; private set; }

    /// <summary>Number of attempts that may have run and lost their connection.</summary>
    internal int Losses { get; set; }

    /// <summary>Number of retries after failures.</summary>
    internal int Retries { get; private set; }

    /// <summary>The instance that closed a pooled connection, as servers may at any time; null for none.</summary>
    internal string? GivenUpBy { get; set; }

    /// <summary>Whether it is resent to an instance that closed a pooled connection, and so needs a new one.</summary>
    internal bool NeedsFreshConnection { get; private set; }

    /// <summary>The result, if it ended without a response of an instance; otherwise null.</summary>
    internal RequestResult? Failure { get; set; }

    /// <summary>Whether an instance has sent a response.</summary>
    internal bool IsAnswered { get; set; }

    /// <summary>Associates a message with this request.</summary>
    internal void Attach(HttpRequestMessage message) => message.Options.Set(Option, this);

    /// <summary>Returns the request that a message belongs to.</summary>
    internal static ForwardedRequest Of(HttpRequestMessage message) =>
        message.Options.TryGetValue(Option, out var request)
            ? request
            : throw new InvalidOperationException("The message belongs to no forwarded request.");

    /// <summary>Begins the next attempt, at an instance that the routes choose and that has room; null when there is none.</summary>
    internal Attempt? Begin(TimeProvider clock)
    {
        while (Routes.Choose(Key, _position, CollectionsMarshal.AsSpan(_tried)) is { } chosen)
        {
            _tried.Add(chosen.Candidate.Name);
            if (chosen.Candidate.TryEnter(Routes.Definition.MaxInFlight))
            {
                Attempts++;
                return Current = new Attempt(chosen, clock);
            }

            IsFull = true;
        }

        if (GivenUpBy is not { } name || NeedsFreshConnection)
        {
            return null;
        }

        NeedsFreshConnection = true; // once: there is no other instance, and this one may be healthy
        _tried.Remove(name);
        return Begin(clock);
    }

    /// <summary>Whether there is an instance that it has not been offered to, and that is not suspect.</summary>
    internal bool CanGoElsewhere()
    {
        foreach (var candidate in Routes.All.Candidates)
        {
            if (!_tried.Contains(candidate.Name) && !candidate.IsSuspect)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Makes an earlier attempt the one that counts, because its response is the last one.</summary>
    internal void Resume(Attempt attempt) => (Current, Failure) = (attempt, null);

    /// <summary>Whether an instance was skipped because it had its maximum of concurrent requests.</summary>
    internal bool IsFull { get; private set; }

    /// <summary>Decides what follows an attempt that ended this way.</summary>
    internal NextStep Judge(AttemptOutcome result, Outcome outcome = default, Reason reason = default)
    {
        var end = new AttemptEnd(result, outcome, reason, Idempotent, Spills: Routes.Spills(Key), Losses: Losses, Retries: Retries);
        return RetryPolicy.Judge(end, _retry);
    }

    /// <summary>Takes a retry from the upstream's budget; false when the budget is used up.</summary>
    internal bool TryRetry()
    {
        var mayRetry = _hasBudget || TryTakeBudget();
        Retries += mayRetry ? 1 : 0;
        return mayRetry;
    }

    /// <summary>Takes a hedge, a second attempt beside the first, from the upstream's budget; false when the budget is used up.</summary>
    internal bool TryHedge() => !_hasBudget && TryTakeBudget();

    /// <summary>Creates a copy of the request for a hedge, which avoids the instance that the request is at.</summary>
    internal ForwardedRequest CreateHedge()
    {
        var second = new ForwardedRequest(Routes, _retry, Key, Idempotent)
        {
            Deadline = Deadline,
            PathAndQuery = PathAndQuery,
            HasBody = HasBody,
        };
        if (Current is { } current)
        {
            second._tried.Add(current.Instance.Name);
        }

        return second;
    }

    /// <summary>Replaces the current attempt by that of the hedge.</summary>
    internal void AdoptHedge(ForwardedRequest second)
    {
        Current?.End(LoadOutcome.Withdrawn);
        (Current, Failure) = (second.Current, null);
        Attempts += second.Attempts;
        second.Current = null;
        second.Dispose();
    }

    /// <summary>The pause before the next retry. The first retry has none, because it goes to another instance.</summary>
    internal TimeSpan Pause(double chance) =>
        Retries <= 1 ? TimeSpan.Zero : RetryPolicy.Pause(Retries - 1, chance, _retry);

    private bool TryTakeBudget()
    {
        Routes.Budget.UnderWay = Routes.All.Candidates.Sum(candidate => candidate.InFlight);
        return _hasBudget = Routes.Budget.TryTake();
    }

    public void Dispose()
    {
        Current?.End(LoadOutcome.Withdrawn);
        if (_hasBudget)
        {
            Routes.Budget.Release();
        }
    }
}
