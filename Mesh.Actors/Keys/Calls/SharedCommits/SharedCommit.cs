using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Keys;

/// <summary>
/// The calls that share one commit. Takes calls until the commit starts, and answers them when it has ended. Thread-safe.
/// </summary>
/// <remarks>The commit may start while the method of another call runs. That call is then not part of the commit.</remarks>
/// <param name="context">The key.</param>
/// <param name="runner">Sends the commit.</param>
/// <param name="loaded">The state from which the first call began.</param>
internal sealed class SharedCommit<TState>(DurableKeyContext<TState> context, CallRunner<TState> runner, LoadedState<TState> loaded)
    : IEarlierCalls
    where TState : class, new()
{
    private readonly Lock _lock = new();
    private readonly List<BatchMember<TState>> _members = []; // unchanged once the commit has started
    private readonly List<TaskCompletionSource> _waiters = [];
    private readonly ExecutionContext? _firstContext = ExecutionContext.Capture();
    private volatile bool _hasStarted;
    private volatile bool _hasEnded;

    public bool HasCommitStarted => _hasStarted;

    public bool IsCommitting => _hasStarted && !_hasEnded;

    public IReadOnlyList<BatchMember<TState>> Members => _members;

    /// <summary>The commit's result. Valid after <see cref="RunAsync"/>.</summary>
    public CommitResult Result { get; private set; } = new(CommitOutcome.InDoubt);

    /// <summary>The state after a successful commit.</summary>
    public LoadedState<TState>? Committed { get; private set; }

    /// <summary>The calls that are expected after a successful commit; null for none.</summary>
    public ExpectedCalls? Expected { get; private set; }

    /// <summary>
    /// Whether nothing was stored, possibly because of the data or the deadline of one call. In that case, the calls have not been
    /// answered.
    /// </summary>
    public bool MustSeparate => (Result.Outcome is CommitOutcome.Refused or CommitOutcome.Unavailable)
        && context.Safeguards.IsOn(Safeguard.SplitRefusedBatch);

    /// <summary>Adds a call whose method has ended; false if the commit has started.</summary>
    public bool TryAdd(BatchMember<TState> member)
    {
        lock (_lock)
        {
            if (_hasStarted)
            {
                return false;
            }

            _members.Add(member);
        }

        if (member.Call.Decision.Action != CommitAction.Commit && !context.Safeguards.IsOn(Safeguard.RepliesAwaitBatch))
        {
            member.AnswerWithOutcome();
        }

        return true;
    }

    /// <summary>Starts the commit, unless it has started.</summary>
    public void Start()
    {
        lock (_lock)
        {
            if (_hasStarted)
            {
                return;
            }

            _hasStarted = true;
        }

        using (CallersContext.Enter(_firstContext)) // the callbacks must not run as part of a later call that waits for them
        {
            _ = StoreAndAnswerAsync();
        }
    }

    /// <summary>Starts the commit, and completes when it has ended. Never fails.</summary>
    /// <param name="resumption">Where the caller continues. By default, on the store's thread, which must run no service code.</param>
    public Task RunAsync(TaskCreationOptions resumption = TaskCreationOptions.None)
    {
        Start();
        lock (_lock)
        {
            if (_hasEnded)
            {
                return Task.CompletedTask;
            }

            _waiters.Add(new(resumption));
            return _waiters[^1].Task;
        }
    }

    async ValueTask IEarlierCalls.CommitAsync()
    {
        if (!context.Safeguards.IsOn(Safeguard.CommitBeforeCalls))
        {
            return;
        }

        await RunAsync(context.Store.Resumption).ConfigureAwait(false);
        if (Result.Outcome != CommitOutcome.Committed)
        {
            throw new InvalidOperationException(
                $"The method cannot continue, because it has seen changes of earlier calls to {context.Key} that were not stored. "
                + "Let this exception propagate. Mesh discards this run of the method.");
        }
    }

    private async Task StoreAndAnswerAsync()
    {
        try
        {
            var calls = _members.ConvertAll(member => member.Call);
            var changes = KeyChanges<TState>.Merge([.. calls.Where(call => call.Exception is null).Select(call => call.Changes!)]);
            StoredReply[] replies = [.. calls.Select(call => call.StoredReply).OfType<StoredReply>()];
            var deadline = calls.MinBy(call => call.Deadline.At)!.Deadline;
            var startedAt = context.Clock.Monotonic();
            Result = await runner.CommitTogetherAsync(loaded, changes, replies, deadline).ConfigureAwait(false);
            if (Result.Outcome == CommitOutcome.Committed)
            {
                OnCommitted(changes, startedAt);
            }
            else if (!MustSeparate)
            {
                _members.ForEach(member => member.Answer(StoreReplies.FromCommit(Result, default)));
            }
        }
        catch (Exception exception) // as for a call that is alone, a callback that throws fails the request
        {
            _members.ForEach(member => member.Fail(exception));
        }

        lock (_lock)
        {
            _hasEnded = true;
        }

        _waiters.ForEach(waiter => waiter.SetResult());
    }

    private void OnCommitted(KeyChanges<TState> changes, TimeSpan startedAt)
    {
        var (commitTime, waiting) = (context.Clock.Monotonic() - startedAt, context.Served.WaitingCount);
        Committed = loaded.Apply(changes);
        if (_members.Count > 1)
        {
            context.CountSharedCommit(_members.Count);
        }

        _members.ForEach(member => member.AnswerWithOutcome());
        Expected = ExpectedCalls.After(_members.Count, waiting, commitTime, context.Clock.Monotonic());
    }
}
