using Mesh.Routing;
using Mesh.Upstreams;

namespace Mesh.Gateway.Forwarding;

/// <summary>
/// One attempt to send a request to an instance. It counts as load from its beginning to the end of the response's body. Ends once.
/// </summary>
internal sealed class Attempt
{
    private readonly ChosenInstance _chosen;
    private readonly TimeProvider _clock;
    private readonly long _began;
    private TimeSpan? _took;
    private LoadOutcome _end = LoadOutcome.Withdrawn;
    private bool _isOver;

    internal Attempt(ChosenInstance chosen, TimeProvider clock)
    {
        (_chosen, _clock, _began) = (chosen, clock, clock.GetTimestamp());
        chosen.Load.Sent();
    }

    internal InstanceCandidate Instance => _chosen.Candidate;

    /// <summary>The rule that chose the instance.</summary>
    internal RouteRule Rule => _chosen.Rule;

    /// <summary>Time until the response's headers arrived; while they have not, the time until now.</summary>
    internal TimeSpan Took => _took ?? _clock.GetElapsedTime(_began);

    /// <summary>Records that the response's headers arrived: whatever the status, the instance is alive.</summary>
    internal void Answered(LoadOutcome end)
    {
        (_took, _end) = (Took, end);
        Instance.ResponseBegan();
    }

    /// <summary>Ends the attempt with the result of its response, or with <paramref name="otherwise"/> if there was no response.</summary>
    internal void End(LoadOutcome? otherwise = null)
    {
        if (_isOver)
        {
            return;
        }

        _isOver = true;
        Instance.Leave(hasResponse: _took is not null);
        _chosen.Load.Ended(_took is null ? otherwise ?? _end : _end, Took);
    }

    /// <summary>Records that the instance broke off the response.</summary>
    internal void Broken() => _end = LoadOutcome.Failed;
}
