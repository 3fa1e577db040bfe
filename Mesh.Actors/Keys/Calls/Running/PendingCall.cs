using System.Runtime.ExceptionServices;
using Mesh.Contracts;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>One run of a request that may change a stored key, from the start of its method until its answer is known.</summary>
internal sealed class PendingCall<TState>(Request request, StoreDeadline deadline, CancellationToken cancellationToken)
    where TState : class, new()
{
    public Request Request => request;

    public StoreDeadline Deadline => deadline;

    public CancellationToken CancellationToken => cancellationToken;

    public ParsedRequestId? Id { get; } = request.AttemptsId is null ? null : ParsedRequestId.Parse(request.AttemptsId);

    /// <summary>The call's own working copy. Null if the call was answered without running, so that <see cref="Reply"/> is final.</summary>
    public KeyChanges<TState>? Changes { get; set; }

    /// <summary>The method's reply. The caller must not get it before <see cref="Decision"/> is carried out.</summary>
    public Reply Reply { get; set; }

    /// <summary>
    /// The exception that the method has thrown, which discards the method's changes; null if the method has returned or refused.
    /// </summary>
    public ExceptionDispatchInfo? Exception { get; set; }

    /// <summary>
    /// What must happen before the answer. It has the default value if the method has thrown, or if a read of a collection has failed.
    /// </summary>
    public CommitDecision Decision { get; set; }

    /// <summary>Whether the method has ended after the deadline, so that its commit has no time.</summary>
    public bool HasEndedLate { get; set; }

    /// <summary>The reply that the commit stores; null for none.</summary>
    public StoredReply? StoredReply { get; set; }

    /// <summary>Whether a read of a collection has failed, which discards the outcome of the method.</summary>
    public bool HasFailedRead => Changes?.Entries?.Failure is not null;
}
