using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>Applies a cancellation or a termination to the starts that were sent before it, and have not arrived yet.</summary>
internal readonly struct WaitingStarts(WorkflowEngine engine, string key, InstanceStore store)
{
    private InstanceEvents Events => new(engine.Definition, key, store.Now);

    /// <summary>Records the waiting starts. If there is no instance, stores one that has ended, so that callers see the outcome.</summary>
    /// <exception cref="MeshException">More starts wait than the instance can record.</exception>
    public async ValueTask StopAsync(StoredError error)
    {
        var (instance, ownNumber) = (store.Instance, store.Message?.Seq ?? long.MaxValue);
        var waiting = await engine.Host.ListStartsAsync(key).ConfigureAwait(false);
        var starts = waiting.Where(start => start.Seq < ownNumber || instance.Stopped?.Contains(start) == true).ToList();
        if (starts.Count > StoppedStarts.MaxMessages)
        {
            throw MeshException.Refused(
                "too-many-starts",
                $"Cannot stop the instance '{key}', because more than {StoppedStarts.MaxMessages} sent starts wait for it. Nothing was changed. "
                + "Try again when those starts have arrived, or delete them with \"pbm background delete\".");
        }

        var stopped = new StoppedStarts(instance.Id, error, [.. starts.Select(StoppedStarts.GetName)]);
        var hasDelayedStarts = await CancelDelayedAsync(ownNumber).ConfigureAwait(false);
        if ((starts.Count > 0 || hasDelayedStarts) && instance.Phase == WorkflowPhase.NotStarted)
        {
            var run = store.CreateRun(input: null);
            var record = starts.Count > 0 ? stopped with { Run = run.Id } : null;
            store.End(Events.Stop(run, error) with { Stopped = record });
        }
        else if (starts.Count > 0 || instance is { IsActive: true, CancelledAt: not null, Starts: not null })
        {
            // Signals that have arrived since an earlier cancellation must not start the next run either.
            store.Update(StartingSignals.Disarm(instance) with { Stopped = starts.Count > 0 ? stopped : null });
        }
    }

    /// <summary>Returns whether the current message starts a child that its parent has canceled since.</summary>
    public async ValueTask<bool> IsWithdrawnAsync() =>
        store.MessageAnswer is { } parent && await engine.Host.IsWithdrawnAsync(key, parent.Address.Id).ConfigureAwait(false);

    /// <summary>Stops the start of a child that its parent has canceled, if that start is retrying or parked.</summary>
    public async ValueTask WithdrawAsync(string id)
    {
        // A start that joins an active run must be confirmed, so that the parent cancels that run.
        var instance = store.Instance;
        if (instance.IsActive || await engine.Host.FindChildStartAsync(key, id).ConfigureAwait(false) is not { } start)
        {
            return;
        }

        var stopped = instance.Stopped ?? new(instance.Id, InstanceEvents.Cancellation, []);
        stopped = stopped.Contains(start) ? stopped : stopped with { Messages = stopped.Messages.Add(StoppedStarts.GetName(start)) };
        if (instance.Phase == WorkflowPhase.NotStarted)
        {
            var run = store.CreateRun(input: null);
            store.End(Events.Stop(run, stopped.Error) with { Stopped = stopped with { Run = run.Id } });
        }
        else
        {
            store.Update(instance with { Stopped = stopped });
        }
    }

    /// <summary>If the current message is a stopped start, removes it from the record, and returns the record as it was.</summary>
    public StoppedStarts? TakeCurrent()
    {
        var instance = store.Instance;
        if (store.Message is not { } message || instance.Stopped is not { } stopped || !stopped.Contains(message))
        {
            return null;
        }

        var own = StoppedStarts.GetName(message);
        var remaining = stopped.Keep(name => name != own);
        if (instance.Phase == WorkflowPhase.NotStarted)
        {
            store.Delete(remaining);
        }
        else
        {
            store.Update(instance with { Stopped = remaining });
        }

        return stopped;
    }

    /// <summary>Consumes a stopped start without running the workflow's method, and answers a sender that waits.</summary>
    /// <param name="stopped">The result of <see cref="TakeCurrent"/>.</param>
    /// <param name="instance">The instance after that call.</param>
    /// <param name="input">The input of the start.</param>
    /// <param name="restart">The setting of the start.</param>
    public void Discard(StoppedStarts stopped, Instance instance, RawJson input, WorkflowRestart restart)
    {
        // A caller must not take the outcome of the earlier run for that of the restart.
        if (instance.Id == stopped.Run && (instance.Phase == WorkflowPhase.Completed || instance.HasFailed)
            && InstanceEvents.MayStart(instance, restart))
        {
            store.EndAtStart(Events.Stop(store.CreateRun(input), stopped.Error), input);
        }

        if (store.MessageAnswer is { } sender)
        {
            store.Send(sender.Address.CreateFailure(stopped.Error.Code, stopped.Error.Message, default));
            sender.IsTaken = true;
        }
    }

    /// <summary>Deletes the instance. The record stays for as long as one of its starts is waiting or parked.</summary>
    public async ValueTask DeleteInstanceAsync()
    {
        var stopped = store.Instance.Stopped;
        if (stopped is not null)
        {
            var waiting = await engine.Host.ListStartsAsync(key).ConfigureAwait(false);
            stopped = stopped.Keep(waiting.Select(StoppedStarts.GetName).ToHashSet().Contains);
        }

        store.Delete(stopped);
    }

    /// <summary>Sends the key a cancellation of each delayed start below a number. Returns whether there is such a start.</summary>
    private async ValueTask<bool> CancelDelayedAsync(long before)
    {
        // A delayed cancellation stops only the starts that became due before it.
        var (delayed, isOwnDelayed) = (await engine.Host.ListDelayedStartsAsync(key).ConfigureAwait(false), store.IsMessageDelayed);
        var starts = delayed.Where(start => isOwnDelayed ? start.Seq != start.SentAs && start.Seq < before : start.SentAs < before).ToList();
        foreach (var start in starts)
        {
            var cancellation = StoredCall.CreateCancellation(CancellationMethods.Message) with { Links = new() { Cancels = start.Id } };
            store.Send(cancellation.ToMessage(start.Key));
        }

        return starts.Count > 0;
    }
}
