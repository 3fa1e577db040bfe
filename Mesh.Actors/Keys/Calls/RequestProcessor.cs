using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Keys;

/// <summary>
/// Runs the requests that may change a stored key. A call that is alone gets its own commit. If other calls wait, it starts a
/// <see cref="CallBatch{TState}"/>, and the key's next calls join that batch.
/// </summary>
/// <param name="context">The key.</param>
/// <param name="runner">Runs and commits calls.</param>
internal sealed class RequestProcessor<TState>(DurableKeyContext<TState> context, CallRunner<TState> runner)
    where TState : class, new()
{
    private volatile CallBatch<TState>? _batch; // has the key's turn
    private ExpectedCalls? _expected; // null unless the key's last commit was shared

    /// <summary>Whether a shared commit is in progress, possibly while the method of a later call waits for it.</summary>
    public bool IsCommittingBatch => _batch is { IsCommitting: true };

    /// <summary>
    /// Whether calls may share commits. Actors and topics have no service class, and never share. A participant, such as a transaction of
    /// the application, belongs to one call's commit.
    /// </summary>
    private SharedCommits Setting =>
        context.Service.Class is null || context.Participants is not null ? SharedCommits.Off : context.Served.Definition.SharedCommits;

    /// <summary>Runs a method that may change the key. The key's queue allows one such method at a time.</summary>
    /// <remarks>
    /// A call without an ID starts no batch. Another call's deadline could leave its commit in doubt, and it cannot be repeated.
    /// </remarks>
    public ValueTask<Reply> WriteAsync(Request request, CancellationToken cancellationToken) => _batch is { } batch
        ? batch.JoinAsync(request, cancellationToken)
        : RunAsync(request, mayStartBatch: request is { Kind: RequestKind.Call, AttemptsId: not null }, cancellationToken);

    /// <inheritdoc cref="CallBatch{TState}.Abandon"/>
    public void Abandon() => _batch?.Abandon();

    /// <summary>
    /// Runs a request outside a batch. This method is not async, because a state machine would hold a second copy of the request.
    /// </summary>
    private ValueTask<Reply> RunAsync(in Request request, bool mayStartBatch, CancellationToken cancellationToken)
    {
        var deadline = context.CreateDeadline(request.TimeLeft);
        return RunAsync(new(request, deadline, cancellationToken), mayStartBatch);
    }

    private async ValueTask<Reply> RunAsync(PendingCall<TState> call, bool mayStartBatch)
    {
        using var deadline = call.Deadline;
        var (loaded, rejection) = await context.LoadAsync(call.Request, deadline).ConfigureAwait(false);
        if (loaded is null)
        {
            return rejection;
        }

        if (runner.NeedsLookup(call) && await runner.FindEarlierReplyAsync(call).ConfigureAwait(false) is { } earlierReply)
        {
            return earlierReply;
        }

        if (call.Request.Kind != RequestKind.Deactivation && !context.Served.TryHold())
        {
            return StoreReplies.Moved;
        }

        await runner.RunMethodAsync(call, loaded, context.BeginChanges(loaded, deadline)).ConfigureAwait(false);

        // A call that needs no commit starts no batch, so that it does not wait for the store because of later calls.
        var reply = mayStartBatch && call.Decision.Action == CommitAction.Commit && TryStartBatch(call, loaded) is { } shared
            ? new(shared)
            : runner.FinishAsync(call, loaded);
        return await reply.ConfigureAwait(false);
    }

    /// <summary>Returns the call's answer if the call has started a batch; null if it must commit alone.</summary>
    private Task<Reply>? TryStartBatch(PendingCall<TState> call, LoadedState<TState> loaded)
    {
        if (_expected is not null && !_expected.IsDue(context.Clock.Monotonic()))
        {
            _expected = null;
        }

        if (!context.Served.HasWaitingCall && _expected is null)
        {
            return null;
        }

        if (Setting == SharedCommits.Auto && !context.Service.ActsOnlyThroughMesh)
        {
            context.Served.CountCommitWait();
            return null;
        }

        if (Setting == SharedCommits.Off || call.Changes!.EndsBatch)
        {
            return null;
        }

        var batch = _batch = new(context, runner, loaded, _expected)
        {
            RunAlone = (request, cancellationToken) => RunAsync(request, mayStartBatch: false, cancellationToken),
            OnEnded = expected => (_expected, _batch) = (expected, null),
        };
        return batch.Start(call);
    }
}
