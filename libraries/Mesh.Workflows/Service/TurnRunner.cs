using System.Collections.Concurrent;
using Mesh.Primitives;
using Mesh.Transport;

namespace Mesh.Workflows;

/// <summary>Runs turns on another thread than their requests, so that code that never waits cannot hold its key. Thread-safe.</summary>
/// <param name="limit">See <see cref="WorkflowSettings.MethodTimeout"/>.</param>
/// <param name="holdsThread">
/// Whether the request's thread waits for the turn. The turn then has a thread outside the pool, which a test cluster
/// does not wait for after the turn was abandoned.
/// </param>
internal sealed class TurnRunner(TimeSpan limit, bool holdsThread)
{
    /// <summary>The limit is counted in checks, so that a pause of the whole process counts only once.</summary>
    private const int Checks = 10;

    /// <summary>The IDs of the instances whose turn was abandoned in a constructor, and still has its thread.</summary>
    private readonly ConcurrentDictionary<string, bool> _constructing = new();

    /// <exception cref="WorkflowFaultException">
    /// The turn was abandoned. Its thread continues until the workflow's code returns.
    /// </exception>
    public async ValueTask<TurnResult> RunAsync(string instanceId, Func<TurnResult> turn)
    {
        if (WorkPool.IsSimulated || System.Diagnostics.Debugger.IsAttached)
        {
            return turn();
        }

        if (_constructing.ContainsKey(instanceId))
        {
            throw CreateConstructorFault();
        }

        using var tracked = WorkTracker.Current?.BeginWork();
        var progress = new TurnProgress();
        var running = new Task<TurnResult>(() => progress.Run(turn));
        if (holdsThread)
        {
            LinkThreads.Run(new SeparateTurn(running));
        }
        else
        {
            running.Start(TaskScheduler.Default);
        }

        var (seen, stalledChecks) = (0, 0);
        while (stalledChecks < Checks)
        {
            await WaitForNextCheckAsync(running).ConfigureAwait(false);
            if (running.IsCompleted)
            {
                return await running.ConfigureAwait(false);
            }

            var count = progress.Count;
            stalledChecks = count == seen && count != 0 ? stalledChecks + 1 : 0;
            seen = count;
        }

        progress.Abandon();
        var isConstructing = progress.IsConstructing && _constructing.TryAdd(instanceId, true);
        _ = DiscardAsync(running, isConstructing ? instanceId : null);
        throw isConstructing ? CreateConstructorFault() : CreateMethodFault();
    }

    /// <summary>A constructor that connects to another system blocks while that system is down, so the instance tries again.</summary>
    private WorkflowFaultException CreateConstructorFault() => new(
        "workflow-hangs",
        $"The constructor of the workflow or of a dependency has not returned within {limit.TotalSeconds} s "
        + "(mesh.workflows.method-timeout). The instance tries again later. If the constructor connects to another system, check "
        + "that system.");

    private WorkflowFaultException CreateMethodFault()
    {
        var message = $"The workflow's code has run for {limit.TotalSeconds} s without awaiting an operation "
            + "(mesh.workflows.method-timeout). Replace Result and Wait() with await, end any endless loop, and move long computations "
            + "into a step.";
        return new("workflow-hangs", message) { IsLasting = true };
    }

    private async Task DiscardAsync(Task<TurnResult> abandoned, string? constructingId)
    {
        await ((Task)abandoned).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (constructingId is not null)
        {
            _constructing.TryRemove(constructingId, out _);
        }

        if (abandoned.IsCompletedSuccessfully)
        {
            (await abandoned.ConfigureAwait(false)).Execution?.Dispose();
        }
    }

    private async ValueTask WaitForNextCheckAsync(Task running)
    {
        if (holdsThread)
        {
            Task.WaitAny([running], limit / Checks);
        }
        else
        {
            await running.WaitAsync(limit / Checks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private sealed class SeparateTurn(Task turn) : IThreadPoolWorkItem
    {
        public void Execute() => turn.RunSynchronously(TaskScheduler.Default);
    }
}
