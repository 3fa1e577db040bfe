using Mesh.Contracts;

namespace Mesh.Services;

/// <summary>
/// The single run of a request id on this node, which passes the handler's answer to all callers that asked for it. Guarded by
/// the table's lock.
/// </summary>
internal sealed class SharedRun(Deduplicator table, SharedRunKey key, PayloadDigest payload, bool isRemembered = true) : IReplySink
{
    private readonly List<Waiter> _waiters = [];
    private long _deadline;

    public SharedRunKey Key { get; } = key;

    public PayloadDigest Payload { get; } = payload;

    /// <summary>Whether its answer is kept for later duplicates.</summary>
    public bool IsRemembered { get; } = isRemembered;

    /// <summary>The handler's answer; null while it runs.</summary>
    public AttemptReply? Answer { get; set; }

    /// <summary>When it was first answered.</summary>
    public TimeSpan FinishedAt { get; set; }

    /// <summary>The latest deadline of its callers. Thread-safe.</summary>
    public TimeSpan? WaitsUntil => new(Volatile.Read(ref _deadline));

    /// <summary>Whether a caller waits for it. Takes the lock.</summary>
    public bool HasWaiters => table.HasWaiters(this);

    /// <summary>How many callers wait for it.</summary>
    public int Waiters => _waiters.Count;

    /// <summary>Memory that the entry uses, in bytes.</summary>
    public long Bytes => SharedRunKey.Overhead + Key.Bytes + (Answer?.Payload.Length ?? 0);

    public void Join(in IncomingRequest request)
    {
        _waiters.Add(new Waiter(request.Sink, request.Id));
        Volatile.Write(ref _deadline, Math.Max(_deadline, request.Deadline.Ticks));
    }

    /// <summary>Removes a caller that no longer waits; true if no other does.</summary>
    public bool Leave(IReplySink sink, ulong id)
    {
        _waiters.Remove(new Waiter(sink, id));
        return _waiters.Count == 0;
    }

    /// <summary>Removes and returns all waiting callers.</summary>
    public Waiter[] TakeWaiters()
    {
        Waiter[] all = [.. _waiters];
        _waiters.Clear();
        return all;
    }

    /// <summary>Called by the host, without the lock.</summary>
    public void Reply(ulong id, in AttemptReply answer) => table.Finish(this, answer);

    /// <summary>A caller that waits for the run.</summary>
    internal readonly record struct Waiter(IReplySink Sink, ulong Id);
}
