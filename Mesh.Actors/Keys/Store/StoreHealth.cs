using Mesh.Primitives;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Keys;

/// <summary>Tracks whether a node's store works, from periodic checks and from the results of requests. Thread-safe.</summary>
/// <param name="connection">The store.</param>
/// <param name="node">The node's clock and log.</param>
internal sealed class StoreHealth(StoreConnection connection, NodeContext node)
{
    /// <summary>The duration above which a check is slow. A store that takes longer for a check may no longer accept writes.</summary>
    private static readonly TimeSpan SlowCheck = TimeSpan.FromSeconds(2);

    /// <summary>From this duration on, every commit outlasts the time that a read waits for it.</summary>
    private static readonly TimeSpan SlowAnswer = TimeSpan.FromSeconds(1);

    /// <summary>How long the error of a request is reported. Without further requests, nothing else would clear the error.</summary>
    private static readonly TimeSpan RequestErrorLifetime = TimeSpan.FromSeconds(30);

    private volatile string? _checkError;
    private volatile TimedError? _requestError;
    private volatile int _slowChecks; // in a row
    private long _checkStartTicks = long.MaxValue; // MaxValue while no check is running
    private long _lastSuccessTicks = long.MinValue; // the monotonic time at which the last successful check began
    private long _lateCommitTicks = long.MinValue; // monotonic
    private long _lastCheckTicks;
    private long _checkBeforeLastTicks;
    private TaskCompletionSource _nextSuccess = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when the next check has succeeded.</summary>
    public Task NextSuccessfulCheck => Volatile.Read(ref _nextSuccess).Task;

    /// <summary>Counts the commits.</summary>
    public CommitCounts Commits { get; } = new();

    /// <summary>Counts the reads that this node has tried to answer from a row.</summary>
    public RowReadCounts RowReads { get; } = new();

    /// <summary>Why the last check failed; null if it succeeded, or if there has been no check.</summary>
    public string? CheckError => _checkError;

    /// <summary>Why the last attempt to load or store a key failed; null if it succeeded, or was long ago.</summary>
    public string? RequestError =>
        _requestError is { } error && node.Clock.Monotonic() - error.Time < RequestErrorLifetime ? error.Text : null;

    /// <summary>Whether the store works, but took long to answer the last two successful checks. A pause can delay one.</summary>
    public bool IsSlow => _slowChecks >= 2;

    /// <summary>Whether the last check was slow, or the running check is late. That is the first sign of <see cref="IsSlow"/>.</summary>
    public bool MayBeSlow => _slowChecks > 0 || node.Clock.Monotonic().Ticks - Volatile.Read(ref _checkStartTicks) > SlowAnswer.Ticks / 4;

    /// <summary>Whether the last check failed, or the current check is slow.</summary>
    public bool MayBeLost => _checkError is not null || node.Clock.Monotonic().Ticks - Volatile.Read(ref _checkStartTicks) > SlowCheck.Ticks;

    /// <summary>Whether the last check failed, or the current check has had no answer for half a second.</summary>
    public bool IsLate => _checkError is not null || node.Clock.Monotonic().Ticks - Volatile.Read(ref _checkStartTicks) > SlowAnswer.Ticks / 2;

    /// <summary>How long the running check has taken so far; zero if no check is running.</summary>
    public TimeSpan RunningCheckTime => new(Math.Max(0, node.Clock.Monotonic().Ticks - Volatile.Read(ref _checkStartTicks)));

    /// <summary>How long the last check took; zero if it failed.</summary>
    public TimeSpan LastCheckTime => new(Volatile.Read(ref _lastCheckTicks));

    /// <summary>The same for the check before the last.</summary>
    public TimeSpan CheckTimeBeforeLast => new(Volatile.Read(ref _checkBeforeLastTicks));

    /// <summary>Whether the last check succeeded, but took over half a second.</summary>
    public bool WasLate => LastCheckTime > SlowAnswer / 2;

    /// <summary>Whether a commit has succeeded in the last half second, while <see cref="IsLate"/> was true.</summary>
    public bool HasCommittedWhileLate => Volatile.Read(ref _lateCommitTicks) > node.Clock.Monotonic().Ticks - (SlowAnswer.Ticks / 2);

    /// <summary>Returns whether a check that began after a monotonic time has succeeded. The write that opened the store is the first check.</summary>
    public bool HasSucceededSince(TimeSpan time) => time.Ticks < Math.Max(Volatile.Read(ref _lastSuccessTicks), connection.OpenCheckTicks);

    /// <summary>Checks whether the store accepts the writes of requests.</summary>
    public async Task<bool> CheckAsync(CancellationToken cancellationToken)
    {
        var startedAt = node.Clock.Monotonic();
        Volatile.Write(ref _checkStartTicks, startedAt.Ticks);
        try
        {
            await connection.Store.Archive.PingAsync(cancellationToken).ConfigureAwait(false);
            _checkError = null;
            _slowChecks = node.Clock.Monotonic() - startedAt >= SlowAnswer ? _slowChecks + 1 : 0;
            Volatile.Write(ref _lastSuccessTicks, startedAt.Ticks);
            Interlocked.Exchange(ref _nextSuccess, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
        catch (DatabaseException exception)
        {
            _checkError = AddStarvation(exception.Message);
        }
        finally
        {
            Volatile.Write(ref _checkStartTicks, long.MaxValue);
            Volatile.Write(ref _checkBeforeLastTicks, _lastCheckTicks);
            Volatile.Write(ref _lastCheckTicks, _checkError is null ? (node.Clock.Monotonic() - startedAt).Ticks : 0);
        }

        return _checkError is null;
    }

    /// <summary>Counts a commit, and logs it if it failed.</summary>
    public void OnCommitted(string service, in CommitResult result, TimeSpan duration, int bytes)
    {
        Commits.Add(service, result.Outcome, duration, bytes);
        switch (result.Outcome)
        {
            case CommitOutcome.Committed:
                OnReached();
                if (IsLate) // avoids a write to shared memory for each commit
                {
                    Volatile.Write(ref _lateCommitTicks, node.Clock.Monotonic().Ticks);
                }

                break;
            case CommitOutcome.ClaimLost:
                node.ThrottledLog.Of(service).ClaimLost(service);
                break;
            case CommitOutcome.InDoubt:
                node.ThrottledLog.Of(service).CommitInDoubt(service);
                break;
            case CommitOutcome.Unavailable when result.HasLostTransaction:
                node.ThrottledLog.Of($"{service} tables").TableChangesRolledBack(exception: null, service, result.Detail ?? "");
                break;
            case CommitOutcome.Unavailable:
                OnNotReached(service, result.Detail ?? "");
                break;
        }
    }

    /// <summary>Records that a request has reached the store.</summary>
    public void OnReached()
    {
        if (_requestError is not null) // avoids a write to shared memory for each request
        {
            _requestError = null;
        }
    }

    /// <summary>Records and logs that a request could not reach the store.</summary>
    public void OnNotReached(string service, string reason)
    {
        _requestError = new(AddStarvation(reason), node.Clock.Monotonic());
        if (StoreOverload.IsReasonFor(reason) && !MayBeLost && !node.IsPoolStarved) // those faults also fill the queues
        {
            node.ThrottledLog.Of($"{service} queue").StoreQueueFull(service, reason);
        }
        else
        {
            node.ThrottledLog.Of(service).StoreNotReached(service, AddStarvation(reason));
        }
    }

    private string AddStarvation(string error) =>
        node.IsPoolStarved ? $"{error.TrimEnd('.')}. The thread pool of this node is starved, which can cause this error." : error;

    private sealed record TimedError(string Text, TimeSpan Time);
}
