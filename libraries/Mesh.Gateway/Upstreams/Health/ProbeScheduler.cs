using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Mesh.Upstreams;

/// <summary>
/// Evaluates all instances at a steady pace: sends the probes that are due, and reports the instances that this node finds
/// suspect. Not thread-safe; probes may end on other threads.
/// </summary>
/// <param name="prober">Sends the probes.</param>
/// <param name="maxProbes">The most probes that may run at once.</param>
/// <param name="random">Spreads the probes of different nodes.</param>
internal sealed class ProbeScheduler(IInstanceProber prober, int maxProbes, Random random)
{
    // When more instances than this are suspect, the instances are not the cause.
    private const int MaxSuspects = 500;

    private readonly ConcurrentQueue<(InstanceCandidate Candidate, UpstreamDefinition Upstream, double Chance)> _queue = [];
    private ImmutableArray<Watched> _watched = [];
    private int _running;

    /// <summary>Replaces the instances to evaluate.</summary>
    public void Watch(IEnumerable<Watched> instances) => _watched = [.. instances];

    /// <summary>An instance to evaluate, with the nodes that probe it.</summary>
    /// <param name="Candidate">The instance.</param>
    /// <param name="Upstream">The settings of its upstream.</param>
    /// <param name="Key">Its <see cref="EntryKey"/>.</param>
    /// <param name="Probers">The nodes that probe it.</param>
    internal sealed record Watched(
        InstanceCandidate Candidate, UpstreamDefinition Upstream, string Key, ImmutableArray<string> Probers);

    /// <summary>Evaluates each instance once.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="votes">Which instances each node finds suspect.</param>
    /// <param name="localHealth">This node's local health factor; 1 is healthy.</param>
    /// <returns>The instances that this node's own probes find suspect, sorted.</returns>
    public ImmutableArray<string> Evaluate(TimeSpan now, SuspectVotes votes, double localHealth)
    {
        var suspects = ImmutableArray.CreateBuilder<string>();
        foreach (var one in _watched)
        {
            var found = one.Candidate.Evaluate(now, localHealth, votes.HasMajority(one.Key, one.Probers));
            if (found.IsProbeDue)
            {
                Due(one);
            }

            if (found.IsSuspectByProbes && suspects.Count < MaxSuspects)
            {
                suspects.Add(one.Key);
            }
        }

        suspects.Sort(StringComparer.Ordinal);
        return suspects.ToImmutable();
    }

    private void Due(Watched one)
    {
        if (Volatile.Read(ref _running) >= maxProbes)
        {
            one.Candidate.ExcuseSilence();
        }

        _queue.Enqueue((one.Candidate, one.Upstream, random.NextDouble()));
        if (TryEnter())
        {
            _ = ProbeAsync();
        }
    }

    private bool TryEnter()
    {
        if (Interlocked.Increment(ref _running) <= maxProbes)
        {
            return true;
        }

        Interlocked.Decrement(ref _running);
        return false;
    }

    /// <summary>Sends the probes that are due, one after the other, until none is left.</summary>
    private async Task ProbeAsync()
    {
        do
        {
            try
            {
                while (_queue.TryDequeue(out var due))
                {
                    due.Candidate.ProbeSent(due.Chance);
                    due.Candidate.ProbeEnded(await prober.ProbeAsync(due.Candidate.Instance, due.Upstream).ConfigureAwait(false));
                }
            }
            finally
            {
                Interlocked.Decrement(ref _running);
            }
        }
        while (!_queue.IsEmpty && TryEnter()); // one may have been queued after the last TryDequeue
    }
}
