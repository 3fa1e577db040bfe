using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// Runs the calls that wait for a stored key one at a time, each on a copy of the previous call's result, and commits them together. The
/// batch has the key's turn until all of its calls are answered.
/// </summary>
/// <remarks>
/// One call may run in the batch and yet miss the <see cref="SharedCommit{TState}"/>, for example because it is slow or calls another
/// service. That <em>late call</em> is the last one of the batch. It is finished alone, after the shared commit.
/// </remarks>
/// <param name="context">The key.</param>
/// <param name="runner">Runs and commits calls.</param>
/// <param name="loaded">The state from which the first call began.</param>
/// <param name="expected">The calls that are about to arrive; null for none.</param>
internal sealed class CallBatch<TState>(
    DurableKeyContext<TState> context, CallRunner<TState> runner, LoadedState<TState> loaded, ExpectedCalls? expected)
    where TState : class, new()
{
    /// <summary>Bounds the wait for expected calls if the clock does not advance.</summary>
    private const int MaxYields = 1_024;

    private static readonly Reply TooLate =
        StoreReplies.Unavailable("the deadline passed while earlier calls to the key were being stored. The changes were discarded.");

    private readonly SharedCommit<TState> _commit = new(context, runner, loaded);
    private readonly SharedTurn _turn = context.Served.ShareTurn();
    private readonly HashSet<string> _callNames = new(StringComparer.Ordinal);
    private AbsentReplies? _absentReplies;
    private KeyChanges<TState> _latest = null!; // the changes of the last call that has not thrown
    private (BatchMember<TState> Member, Task Run)? _joined; // set only during StartWaitingCall
    private TimeSpan _earliestDeadline = TimeSpan.MaxValue;
    private TimeSpan _latestDeadline = TimeSpan.MinValue;
    private long _bytes; // the size of the messages and replies

    /// <summary>Runs a request again, from the committed state and with its own commit.</summary>
    public required Func<Request, CancellationToken, ValueTask<Reply>> RunAlone { get; init; }

    /// <summary>Called before the key's next turn, with the calls that the key can expect then.</summary>
    public required Action<ExpectedCalls?> OnEnded { get; init; }

    public bool IsCommitting => _commit.IsCommitting;

    private bool ExpectsMore => expected is not null && _commit.Members.Count < expected.Count && expected.IsDue(context.Clock.Monotonic());

    /// <summary>Starts the batch with a call whose changes need a commit. Returns that call's answer.</summary>
    public Task<Reply> Start(PendingCall<TState> call)
    {
        var first = new BatchMember<TState>(call);
        TryAdd(first);
        _ = RunAsync();
        return first.Completion;
    }

    /// <summary>Handles the call that the batch has just started through <see cref="SharedTurn.Start"/>.</summary>
    public async ValueTask<Reply> JoinAsync(Request request, CancellationToken cancellationToken)
    {
        using var deadline = context.CreateDeadline(request.TimeLeft);
        var member = new BatchMember<TState>(new(request, deadline, cancellationToken));
        _joined = (member, RunMethodAsync(member.Call));
        return await member.Completion.ConfigureAwait(false);
    }

    /// <summary>Answers the calls that wait for the end of a method that has been abandoned.</summary>
    public void Abandon()
    {
        _commit.Start(); // no further call joins
        foreach (var member in _commit.Members)
        {
            member.Fail(new MethodAbandonedException());
        }
    }

    private async Task RunAsync()
    {
        BatchMember<TState>? late;
        using (context.Clock.CreateTimer(_ => OnTimeUp(), null, BatchRules.MaxTime, Timeout.InfiniteTimeSpan))
        {
            late = await CollectAsync().ConfigureAwait(false);
        }

        await _commit.RunAsync().ConfigureAwait(false);
        if (_commit.MustSeparate)
        {
            await FinishSeparatelyAsync(late).ConfigureAwait(false);
        }
        else if (late is not null && _commit.Committed is { } committed)
        {
            await FinishAsync(late, committed).ConfigureAwait(false);
        }
        else
        {
            late?.Answer(StoreReplies.FromCommit(_commit.Result, default));
        }

        OnEnded(_commit.Expected);
        _turn.End();
    }

    private void OnTimeUp()
    {
        if (context.Safeguards.IsOn(Safeguard.BatchTimeLimit))
        {
            _commit.Start();
        }
    }

    /// <summary>Runs waiting calls until the batch must commit. Returns the late call; null if there is none.</summary>
    private async Task<BatchMember<TState>?> CollectAsync()
    {
        var (isOnWorker, yields) = (false, 0);
        while (!_commit.HasCommitStarted && !BatchRules.IsFull(_commit.Members.Count, _bytes + _latest.Collections.Bytes))
        {
            var next = _turn.Next;
            if (next is null ? !ExpectsMore || ++yields > MaxYields : !MayJoin(next))
            {
                break;
            }

            // A method may have ended on any component's thread, which must run no further service code. Without a waiting call, the
            // switch lets the expected callers run.
            if (next is null || !isOnWorker)
            {
                await context.Served.SwitchToWorkerAsync().ConfigureAwait(false);
                isOnWorker = true;
                continue;
            }

            if (StartWaitingCall(next) is not var (member, run))
            {
                continue;
            }

            isOnWorker = run.IsCompleted;
            if (!await TryEndRunAsync(member, run).ConfigureAwait(false))
            {
                continue;
            }

            if (member.Call.HasFailedRead || !TryAdd(member))
            {
                return member;
            }

            if (member.Call.Changes!.EndsBatch)
            {
                break;
            }
        }

        return null;
    }

    /// <summary>Starts the method of a waiting call. Returns null if the host has answered the call instead.</summary>
    /// <remarks>
    /// The host checks the call's deadline and the lease, and begins its trace span, as for any other call. It then calls the key's handler
    /// synchronously, which passes the call to <see cref="JoinAsync"/>.
    /// </remarks>
    private (BatchMember<TState> Member, Task Run)? StartWaitingCall(KeyedCall call)
    {
        _turn.Start(call);
        var joined = _joined;
        _joined = null;
        return joined;
    }

    private bool MayJoin(KeyedCall call)
    {
        // A call without an ID is not idempotent. It must run at most once, but a refused commit would make it run again.
        if (call.Request.RequestId is not { } id)
        {
            return false;
        }

        // A second attempt of a call waits for the next turn, where it finds the reply that this batch stores.
        var isRepeated = _callNames.Contains(ParsedRequestId.Parse(id).CallName);
        var (now, timeLeft) = (context.Clock.Monotonic(), call.TimeLeft);
        var (minTimeLeft, maxTimeLeft) = (Min(timeLeft, _earliestDeadline - now), Max(timeLeft, _latestDeadline - now));
        return (!isRepeated || !context.Safeguards.IsOn(Safeguard.OneAttemptPerBatch))
            && (BatchRules.AllowsDeadlines(minTimeLeft, maxTimeLeft) || !context.Safeguards.IsOn(Safeguard.SimilarDeadlines));
    }

    /// <summary>Runs the method of a call that has joined, unless an earlier attempt has stored its reply.</summary>
    private async Task RunMethodAsync(PendingCall<TState> call)
    {
        if (runner.NeedsLookup(call)
            && !await (_absentReplies ??= new(context.Store, context.Key, _turn))
                .ContainsAsync(call.Id!.Value.Text, call.Deadline).ConfigureAwait(false)
            && await runner.FindEarlierReplyAsync(call).ConfigureAwait(false) is { } earlierReply)
        {
            call.Reply = earlierReply;
            return;
        }

        var running = RunningCall.Own!;
        running.EarlierCalls = _commit;
        var changes = context.ContinueChanges(loaded, _latest, _commit, call.Deadline);
        await runner.RunMethodAsync(call, loaded, changes).ConfigureAwait(false);
        running.EarlierCalls = null;
    }

    /// <summary>Waits for a call's method. Returns false if the call has been answered, because its method did not run.</summary>
    private static async ValueTask<bool> TryEndRunAsync(BatchMember<TState> member, Task run)
    {
        try
        {
            await run.ConfigureAwait(false);
        }
        catch (Exception exception) // the batch must continue, because it has the key's turn
        {
            member.Fail(exception);
            return false;
        }

        if (member.Call.Changes is null)
        {
            member.Answer(member.Call.Reply);
        }

        return member.Call.Changes is not null;
    }

    private bool TryAdd(BatchMember<TState> member)
    {
        if (!_commit.TryAdd(member))
        {
            return false;
        }

        var call = member.Call;
        (_earliestDeadline, _latestDeadline) = (Min(_earliestDeadline, call.Deadline.At), Max(_latestDeadline, call.Deadline.At));
        if (call.Id is { } id)
        {
            _callNames.Add(id.CallName);
        }

        if (call.Exception is null)
        {
            _latest = call.Changes!;
            _bytes += _latest.SentBytes + call.Reply.Payload.Length;
        }

        return true;
    }

    /// <summary>
    /// Commits each call alone, so that only the call that caused the failure fails. The calls behind a failed call have seen its changes,
    /// and run again. The late call also runs again, because it may have been stopped by the failure of the shared commit.
    /// </summary>
    private async Task FinishSeparatelyAsync(BatchMember<TState>? late)
    {
        var current = loaded; // null once a call has failed
        foreach (var member in late is null ? _commit.Members : [.. _commit.Members, late])
        {
            if (_commit.Result.Outcome == CommitOutcome.Unavailable && member.Call.Deadline.TimeLeft < BatchRules.ShortTime)
            {
                member.Answer(StoreReplies.FromCommit(_commit.Result, default));
                current = null;
                continue;
            }

            await context.Served.SwitchToWorkerAsync().ConfigureAwait(false);
            if (current is not null && member != late)
            {
                current = await FinishAsync(member, current).ConfigureAwait(false);
                continue;
            }

            var call = member.Call;
            await AnswerAsync(member, () => RunAgainAsync(call)).ConfigureAwait(false);
        }
    }

    private async ValueTask<Reply> RunAgainAsync(PendingCall<TState> call)
    {
        call.CancellationToken.ThrowIfCancellationRequested();
        if (HasExpired(call))
        {
            return TooLate;
        }

        var reply = await RunAlone(call.Request with { TimeLeft = call.Deadline.TimeLeft }, call.CancellationToken).ConfigureAwait(false);
        return reply.Reason == Reason.Moved ? StoreReplies.ClaimLost : reply; // Moved promises that the method has not run
    }

    /// <summary>
    /// Returns whether the call's deadline has passed. A commit must not start after that, because the caller may have read the key to
    /// learn the outcome.
    /// </summary>
    private bool HasExpired(PendingCall<TState> call) => call.Deadline.At <= context.Clock.Monotonic();

    /// <summary>Finishes one call. Returns the state that later calls have seen; null if that state was not stored.</summary>
    private async Task<LoadedState<TState>?> FinishAsync(BatchMember<TState> member, LoadedState<TState> before)
    {
        var call = member.Call;
        var after = call.Decision.Action == CommitAction.Commit ? null : before;
        if (after is null && HasExpired(call))
        {
            member.Answer(TooLate);
            return null;
        }

        call.Changes!.ContinueAfter(before);
        await AnswerAsync(member, () => runner.FinishAsync(call, before, committed => after = committed)).ConfigureAwait(false);
        return after;
    }

    private static async Task AnswerAsync(BatchMember<TState> member, Func<ValueTask<Reply>> getAnswer)
    {
        try
        {
            member.Answer(await StartInContext(member, getAnswer).ConfigureAwait(false));
        }
        catch (Exception exception) // the exception of the call's method, or of a converter
        {
            member.Fail(exception);
        }
    }

    private static ValueTask<Reply> StartInContext(BatchMember<TState> member, Func<ValueTask<Reply>> start)
    {
        using (CallersContext.Enter(member.Context))
        {
            return start();
        }
    }

    private static TimeSpan Min(TimeSpan first, TimeSpan second) => first < second ? first : second;

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
