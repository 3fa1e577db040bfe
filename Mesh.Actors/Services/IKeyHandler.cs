using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Services;

/// <summary>
/// Handles the requests of one key on this node. Writing requests run one at a time; read-only requests interleave with them.
/// </summary>
internal interface IKeyHandler
{
    /// <summary>Whether the key has state that outlives failed requests, and a lease that was lost for a while.</summary>
    bool HasState => true;

    /// <summary>Whether nothing is lost when the key is stopped.</summary>
    bool IsEmpty => true;

    /// <summary>Whether <see cref="StopAsync"/> runs a hook of the application, which may call other keys.</summary>
    bool HasDeactivationHook => false;

    /// <summary>Whether background work waits outside the key's queue, and would activate a stopped key again.</summary>
    bool HasWaitingWork => false;

    /// <summary>Whether the key expects no further request, so that it leaves memory without waiting for <c>passivate-after</c>.</summary>
    bool IsFinished => false;

    /// <summary>
    /// Whether changes count only once they are stored. Then a reply holds even if the node has lost its lease meanwhile, and a request
    /// that was interrupted changed nothing.
    /// </summary>
    bool IsStored => false;

    /// <summary>Whether the request that runs waits for the store, and not for its method. Only asked while one runs.</summary>
    bool AwaitsStore => false;

    /// <summary>Whether the health check of the key's store has failed, or is overdue.</summary>
    bool StoreMayBeLost => false;

    /// <summary>The stored size of the state that the key has in memory.</summary>
    int StoredBytes => 0;

    /// <summary>Brings the key's state into the processor's cache. Any thread may call it at any time.</summary>
    void Prefetch()
    {
    }

    /// <summary>
    /// Reserves a mailbox turn for the messages of another key's commit. Returns the take to send behind that commit, or null if this key
    /// could not start the messages at once. Any thread may call it.
    /// </summary>
    MailboxTake? TryReserveTake() => null;

    /// <summary>Answers a request that timed out behind one that waits for the store.</summary>
    Reply RefuseForStore() => throw new NotSupportedException("There is no store.");

    /// <summary>Returns the kind of a caller's request. The handler later receives it as <see cref="Request.Kind"/>.</summary>
    RequestKind Classify(ReadOnlySpan<byte> payload) => RequestKind.Call;

    /// <summary>Whether a read-only request would be answered from memory. Voters must first confirm that this node may do so.</summary>
    bool AnswersFromMemory(RequestKind kind) => false;

    /// <summary>Handles a read-only request.</summary>
    ValueTask<Reply> ReadAsync(Request request, CancellationToken cancellation) =>
        throw new NotSupportedException("Each request may change the key.");

    /// <summary>Handles a request that may change something. The next one begins when this has completed.</summary>
    ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken);

    /// <summary>
    /// Called after the key's last request. Under strict affinity no other node serves the key before this has completed. Doesn't throw.
    /// </summary>
    Task StopAsync(Deactivate order) => Task.CompletedTask;

    /// <summary>
    /// Called instead of <see cref="StopAsync"/> when the key's method hangs, and Mesh has abandoned it. The method's turn no longer uses
    /// the key's objects. The key is activated again when this has completed.
    /// </summary>
    Task AbandonAsync() => Task.CompletedTask;

    /// <summary>
    /// Called when a drain has timed out while a job runs. Records that the end of this process is no crash of that job. Thread-safe.
    /// </summary>
    Task ReleaseJobAsync() => Task.CompletedTask;

    /// <summary>Called when an abandoned method has returned after all. Doesn't throw.</summary>
    Task DisposeLiveObjectsAsync(Deactivate order) => Task.CompletedTask;
}
