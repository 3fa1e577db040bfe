namespace Mesh.Contracts;

/// <summary>A request in flight, as a transport sees it: its content, and the id by which a reply claims it.</summary>
/// <remarks>
/// Only the winner of <see cref="TryClaim"/> owns the request, and either completes it or sends it again. The state is a
/// generation and an in-flight bit. A reply, a deadline or a lost connection for an older generation loses the compare-exchange,
/// so a late reply never completes another request.
/// </remarks>
/// <param name="index">Its slot in the request table.</param>
internal abstract class InFlightRequest(int index) : IThreadPoolWorkItem
{
    private long _state; // generation * 2 + (1 while in flight)
    private bool _holdsCaller;
    private int _startingThread;

    public int Index { get; } = index;

    public string Service { get; set; } = "";

    public string? Key { get; set; }

    /// <summary>The same for all attempts, on all nodes; null for none.</summary>
    public string? RequestId { get; set; }

    /// <summary>
    /// Whether some attempt may have run. From then on only Replied, Refused, HandlerFailed or Unknown can end the request.
    /// </summary>
    public bool MayHaveRun { get; set; }

    /// <summary>Whether an earlier request had the same ID. Even if that request was rejected, its method may have called other services.</summary>
    public bool IsRepeated { get; set; }

    public ReadOnlyMemory<byte> Payload { get; set; }

    public RequestMetadata? Metadata { get; set; }

    /// <summary>A monotonic time on this node.</summary>
    public TimeSpan Deadline { get; set; }

    /// <summary>
    /// Where the latest attempt ends in its connection's outbox. If the connection has not taken the outbox
    /// up to there, the attempt was never sent.
    /// </summary>
    public long OutboxEnd { get; set; }

    /// <summary>The latest attempt's trace context; null unless it is recorded.</summary>
    public abstract TraceParent? AttemptTrace { get; }

    /// <summary>Whether the current thread is the caller's, and is still in <c>SendAsync</c>.</summary>
    public bool IsStarting => Volatile.Read(ref _startingThread) == Environment.CurrentManagedThreadId;

    /// <summary>Whether the request <see cref="IsStarting"/>, and a handler may block its caller.</summary>
    public bool IsOnCallersThread => IsStarting && _holdsCaller;

    /// <summary>The id on the wire, which a reply returns: generation and slot.</summary>
    public ulong WireId => AttemptId.Of(Index, Volatile.Read(ref _state) >> 1);

    /// <summary>The <see cref="WireId"/> of the attempt claimed last. Only for the request's owner.</summary>
    public ulong ClaimedWireId => AttemptId.Of(Index, (Volatile.Read(ref _state) >> 1) - 1);

    /// <summary>Lets replies, deadlines and failures claim the request. The caller must not use the request afterwards.</summary>
    public void PublishInFlight() => Volatile.Write(ref _state, _state | 1);

    /// <summary>Claims the request and clears its in-flight bit, if the generation is the current one.</summary>
    public bool TryClaim(long generation)
    {
        var inFlight = (generation << 1) | 1;
        return Interlocked.CompareExchange(ref _state, (generation + 1) << 1, inFlight) == inFlight;
    }

    /// <summary>Returns whether the request is in flight, and the generation to claim it by.</summary>
    public bool IsInFlight(out long generation)
    {
        var state = Volatile.Read(ref _state);
        generation = state >> 1;
        return (state & 1) != 0;
    }

    /// <summary>The caller's thread leaves <c>SendAsync</c>; from now on completions run on the thread pool.</summary>
    public void Started() => Volatile.Write(ref _startingThread, 0);

    /// <summary>Sets whether a handler may run on the current thread, see <see cref="IsOnCallersThread"/>.</summary>
    protected void HoldCaller(bool holdsCaller) => (_holdsCaller, _startingThread) = (holdsCaller, Environment.CurrentManagedThreadId);

    /// <summary>Resumes the caller with the result.</summary>
    public abstract void Execute();
}
