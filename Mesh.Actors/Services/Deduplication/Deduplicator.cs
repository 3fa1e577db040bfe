using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Services;

/// <summary>
/// Runs each request id only once on this node: a duplicate gets the answer of the run in progress, or for a while the stored
/// answer of a finished one. Bounded by age and memory. Thread-safe.
/// </summary>
/// <remarks>
/// It stores the answers of requests that a handler ran or may have run. A rejected request did not run, so its id is free again.
/// At-most-once doesn't rest on this table alone: a request that it has forgotten may run again.
/// </remarks>
/// <param name="clock">Measures the age of the answers.</param>
/// <param name="options">The limits.</param>
/// <param name="running">Cancels runs that no caller waits for; null where nothing is ever cancelled.</param>
internal sealed class Deduplicator(TimeProvider clock, DedupOptions options, RunningRequests? running = null)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<SharedRunKey, SharedRun> _runs = [];
    private readonly Dictionary<(IReplySink Sink, ulong Id), SharedRun> _waiting = []; // callers, with the run that each waits for
    private readonly Queue<SharedRun> _finished = new(); // oldest first
    private long _bytes; // of all finished runs

    /// <summary>Number of known ids, and the memory that the finished ones use.</summary>
    public (int Runs, long Bytes) Size
    {
        get
        {
            lock (_gate)
            {
                return (_runs.Count, _bytes);
            }
        }
    }

    /// <summary>
    /// Whether the request must run, as <paramref name="run"/>, which must be answered. If not, it has been answered, or will be
    /// together with the run that it joined.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="run">What to run.</param>
    /// <param name="remembers">Whether the answer is kept for later duplicates; false if the service stores its replies itself.</param>
    public bool TryBegin(in IncomingRequest request, out IncomingRequest run, bool remembers = true)
    {
        var key = new SharedRunKey(request.Service, request.Key, request.RequestId!);
        var payload = PayloadDigest.Of(request.Payload.Span) with { Caller = request.Metadata?.Context?.Identity ?? Guid.Empty };
        AttemptReply? answer;
        lock (_gate)
        {
            Evict();
            var begins = !_runs.TryGetValue(key, out var known);
            if (begins)
            {
                _runs[key] = known = new SharedRun(this, key, payload, remembers);
            }

            run = request with { Id = 0, Sink = known! };
            answer = known!.Payload == payload ? known.Answer : Reused;
            if (answer is null)
            {
                known.Join(request);
                running?.TakeEarlyCancellation(known, 0); // a caller waits for it again
                _waiting[(request.Sink, request.Id)] = known;
                return begins;
            }
        }

        request.Answer(answer.Value);
        return false;
    }

    /// <summary>
    /// Removes a caller that no longer waits, and answers it; false if no such caller waits. The run is cancelled when its last
    /// caller is removed.
    /// </summary>
    /// <param name="sink">Receives the caller's answer.</param>
    /// <param name="id">The id of the request at that sink.</param>
    public bool TryCancel(IReplySink sink, ulong id)
    {
        lock (_gate)
        {
            if (!_waiting.Remove((sink, id), out var run))
            {
                return false;
            }

            if (run.Leave(sink, id))
            {
                running?.Cancel(run, 0); // under the lock, so that no caller can join before the run is cancelled
            }
        }

        sink.Reply(id, AttemptReply.Cancelled);
        return true;
    }

    /// <summary>Whether a caller waits for the run.</summary>
    internal bool HasWaiters(SharedRun run)
    {
        lock (_gate)
        {
            return run.Waiters > 0;
        }
    }

    /// <summary>Called with the answer of the run.</summary>
    internal void Finish(SharedRun run, in AttemptReply answer)
    {
        SharedRun.Waiter[] waiters;
        lock (_gate)
        {
            waiters = run.TakeWaiters();
            foreach (var waiter in waiters)
            {
                _waiting.Remove((waiter.Sink, waiter.Id));
            }

            Remember(run, answer);
            Evict();
        }

        foreach (var waiter in waiters)
        {
            waiter.Sink.Reply(waiter.Id, answer);
        }
    }

    /// <summary>Forgets the answers of all finished runs.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            while (_finished.TryDequeue(out var run))
            {
                _runs.Remove(run.Key);
            }

            _bytes = 0;
        }
    }

    /// <summary>Removes expired answers; called periodically, so that an idle node releases their memory.</summary>
    public void Sweep()
    {
        lock (_gate)
        {
            Evict();
        }
    }

    private void Remember(SharedRun run, in AttemptReply answer)
    {
        if (_runs.GetValueOrDefault(run.Key) != run)
        {
            return; // the late answer of an abandoned handler whose id was forgotten meanwhile
        }

        if (answer.Outcome is Outcome.Rejected or Outcome.Unreachable || !run.IsRemembered || IsDenial(answer.Reason, run.Payload.Caller))
        {
            if (run.Answer is null)
            {
                _runs.Remove(run.Key); // it did not run, or the service stores its replies itself
            }

            return;
        }

        if (run.Answer is null)
        {
            run.FinishedAt = clock.Monotonic();
            _finished.Enqueue(run);
        }
        else
        {
            _bytes -= run.Bytes; // the Unknown stored when its handler was abandoned: this answer is better
        }

        run.Answer = answer;
        _bytes += run.Bytes;
    }

    /// <summary>A caller without access must not use up a request ID. Invalid arguments are refused before a filter checks the caller.</summary>
    private static bool IsDenial(Reason reason, Guid caller) =>
        reason is Reason.Forbidden or Reason.Unauthenticated || (reason == Reason.Malformed && caller != Guid.Empty);

    private void Evict()
    {
        var now = clock.Monotonic();
        while (_finished.TryPeek(out var oldest)
            && (_bytes > options.MemoryBytes || oldest.FinishedAt + options.Window <= now))
        {
            _finished.Dequeue();
            _runs.Remove(oldest.Key);
            _bytes -= oldest.Bytes;
        }
    }

    private static AttemptReply Reused { get; } = AttemptReply.Rejected(
        Reason.RequestIdReused,
        "the request ID was already used with a different payload, or by a different caller. Use a new ID for each distinct request.");
}
