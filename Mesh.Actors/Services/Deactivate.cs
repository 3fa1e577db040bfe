using Akka.Actor;
using Mesh.Contracts;
using Mesh.Telemetry;

namespace Mesh.Services;

/// <summary>Stops a key after its last request.</summary>
/// <param name="Reason">Why it stops.</param>
/// <param name="Timeout">How long it may take to save what the key has.</param>
/// <param name="Clock">Measures the timeout.</param>
internal sealed record Deactivate(DeactivationReason Reason, TimeSpan Timeout, TimeProvider Clock)
    : INoSerializationVerificationNeeded
{
    /// <summary>Whether the node has no lease: a call may have delayed this message until another node serves the key.</summary>
    public Func<bool> HasLostLease { get; init; } = () => false;

    /// <summary>The service's name, for the log.</summary>
    public string Service { get; init; } = string.Empty;

    /// <summary>The key, which the calls of its hook name as their caller; null if the key has no hook.</summary>
    public string? Key { get; init; }

    /// <summary>Logs what went wrong.</summary>
    public ThrottledLog Log { get; init; } = ThrottledLog.None;

    /// <summary>The reason at this moment: the lease may have been lost since.</summary>
    public DeactivationReason ReasonNow => HasLostLease() ? DeactivationReason.LeaseLost : Reason;

    /// <summary>Saves what the key has, for as long as that may take. Exceptions are logged.</summary>
    /// <param name="step">Names the work in the log, as the subject of a sentence.</param>
    /// <param name="save">Does the work.</param>
    public async Task RunAsync(string step, Func<DeactivationReason, CancellationToken, ValueTask> save)
    {
        var chain = Key is null ? null : new CallChain(Service, Key, caller: null);
        if (chain is not null)
        {
            RunningCall.Inherit(chain); // not as its own call: unlike a method, a hook may use IMesh.SendAsync
            BackgroundFlow.Enter(); // a hook is not repeated, and the hooks of many keys may call one key
        }

        try
        {
            using var tooLong = new CancellationTokenSource(Timeout, Clock);
            await save(ReasonNow, tooLong.Token).AsTask().WaitAsync(Timeout, Clock);
        }
        catch (Exception fault)
        {
            LogFailure(step, fault);
        }

        chain?.End();
    }

    /// <summary>Like <see cref="RunAsync"/>, but on another thread, so that the timeout also applies to code that blocks its thread.</summary>
    /// <param name="step">Names the work in the log, as the subject of a sentence.</param>
    /// <param name="save">Does the work.</param>
    /// <param name="worker">Provides a thread that may run service code.</param>
    public Task RunOnWorkerAsync(string step, Func<DeactivationReason, CancellationToken, ValueTask> save, ServedKey worker)
    {
        var run = new WorkerRun(this, step, save);
        worker.Schedule(run);
        return run.Task;
    }

    private void LogFailure(string step, Exception exception) =>
        Log.Of($"{Service} {exception.GetType()}").DeactivationFailed(exception, Service, Reason, step);

    private sealed class WorkerRun(Deactivate order, string step, Func<DeactivationReason, CancellationToken, ValueTask> save)
        : TaskCompletionSource, IThreadPoolWorkItem
    {
        public void Execute() => _ = RunAsync();

        private async Task RunAsync()
        {
            Task running;
            using (order.Clock.CreateTimer(_ => OnBlocked(), null, order.Timeout, System.Threading.Timeout.InfiniteTimeSpan))
            {
                running = order.RunAsync(step, save); // has its own timeout from the first await on
            }

            await running.ConfigureAwait(false);
            TrySetResult();
        }

        private void OnBlocked()
        {
            order.LogFailure(step, new TimeoutException($"The code has blocked its thread for {order.Timeout}."));
            TrySetResult();
        }
    }
}
