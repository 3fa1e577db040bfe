using System.Collections.Immutable;
using System.Diagnostics;

namespace Mesh.Benchmarks.Failover;

/// <summary>Records the outcome of every request. Thread-safe.</summary>
internal sealed class Ledger
{
    private const string NeverEnded = "never ended";

    private readonly Lock _gate = new();
    private readonly HashSet<long> _open = []; // by their due time, which is unique
    private readonly List<EndedRequest> _ended = [];
    private long _lastFailure;

    /// <summary>When the last failure was known, as a timestamp; 0 if there was none.</summary>
    internal long LastFailure => Volatile.Read(ref _lastFailure);

    private bool IsSettled
    {
        get
        {
            lock (_gate)
            {
                return _open.Count == 0;
            }
        }
    }

    /// <summary>Records the start of a request.</summary>
    internal void Begin(long due)
    {
        lock (_gate)
        {
            _open.Add(due);
        }
    }

    /// <summary>Records the end of a request.</summary>
    /// <param name="due">When the request was due.</param>
    /// <param name="failure">The kind of failure; null if it was answered.</param>
    internal void End(long due, string? failure)
    {
        lock (_gate)
        {
            if (!_open.Remove(due))
            {
                return; // it has been counted as never ended
            }

            var now = Stopwatch.GetTimestamp();
            _ended.Add(new EndedRequest(due, now, failure));
            if (failure is not null)
            {
                _lastFailure = now;
            }
        }
    }

    /// <summary>
    /// Blocks the thread until no request is in flight, or the time is up. Requests that have not ended by then count as failed.
    /// </summary>
    internal ImmutableArray<EndedRequest> Close(TimeSpan patience)
    {
        SpinWait.SpinUntil(() => IsSettled, patience);
        lock (_gate)
        {
            var now = Stopwatch.GetTimestamp();
            _ended.AddRange(_open.Select(due => new EndedRequest(due, now, NeverEnded)));
            _open.Clear();
            return [.. _ended];
        }
    }
}
