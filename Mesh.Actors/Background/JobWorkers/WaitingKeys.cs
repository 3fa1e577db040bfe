using Mesh.Contracts;
using Mesh.Services;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Starts a <see cref="JobHandover"/> for the keys of a service that have a job, and wait for a slot on this node. Thread-safe.</summary>
/// <param name="host">Has the keys and the slots.</param>
/// <param name="support">The components of the node.</param>
internal sealed class WaitingKeys(KeyedHost host, JobSupport support)
{
    /// <summary>One statement checks this many keys, so a backlog of plain messages causes little further load.</summary>
    private const int KeysPerRound = 1_000;

    private const int Concurrency = 16;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private int _isRunning;
    private int _offset;
    private TimeSpan _nextRoundAt;

    /// <summary>Runs a round, unless a round is running or has just ended.</summary>
    /// <param name="isForTest">Whether to ignore the interval.</param>
    /// <param name="workers">Knows which keys workers can already take.</param>
    /// <param name="cancellationToken">Ends the waits for the store.</param>
    public async Task RunRoundAsync(bool isForTest, NodeWorkers workers, CancellationToken cancellationToken)
    {
        if (host.Background.Count.Waiting == 0 || Interlocked.Exchange(ref _isRunning, 1) == 1)
        {
            return;
        }

        try
        {
            if (isForTest || host.Now >= _nextRoundAt)
            {
                _nextRoundAt = host.Now + Interval;
                await HandOverAsync(workers, cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            support.Health.OnNotReached(host.Definition.Name, exception.Message);
        }
        catch (Exception)
        {
            // The store is closed.
        }

        Volatile.Write(ref _isRunning, 0);
    }

    private async Task HandOverAsync(NodeWorkers workers, CancellationToken cancellationToken)
    {
        var service = host.Definition.Name;
        var waiting = host.Background.ListWaitingKeys(_offset, KeysPerRound);
        _offset = waiting.Length == KeysPerRound ? _offset + KeysPerRound : 0;
        var now = support.Node.RequestClock.GetUtcNow();
        var withJobs = await support.Connection.Store.BackgroundJobs
            .RunAsync(tables => tables.FindKeysWithDueJobsAsync(service, waiting, now), cancellationToken)
            .ConfigureAwait(false);
        var keys = await workers.SelectForOwnersAsync([.. withJobs.Select(key => new DurableKey(service, key))], cancellationToken)
            .ConfigureAwait(false);
        foreach (var group in keys.Chunk(Concurrency))
        {
            await Task.WhenAll(group.Select(key => StartTurn(key.Key))).ConfigureAwait(false);
        }
    }

    private Task StartTurn(string key)
    {
        var turn = new Turn();
        var deadline = host.Now + MailRules.GetTurnTimeout(host.Definition.BackgroundTimeout);
        host.Accept(new(0, turn, host.Definition.Name, key, KeyCalls.HandOverJobs, deadline) { InternalKind = RequestKind.MailboxTurn });
        return turn.Task;
    }

    private sealed class Turn() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), IReplySink
    {
        public void Reply(ulong id, in AttemptReply answer) => TrySetResult();
    }
}
