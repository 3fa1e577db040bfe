using Mesh.Keys;

namespace Mesh.Workflows;

/// <summary>A signal or a request on its way to the key's turn. Nodes of neighboring versions exchange it.</summary>
/// <param name="Method">The name of the signal or the request.</param>
/// <param name="Value">Its argument.</param>
internal sealed record SignalDelivery(string Method, RawJson Value)
{
    /// <summary>The input with which the instance is started if necessary; null if it must exist.</summary>
    public RawJson? Input { get; init; }

    public WorkflowRestart Restart { get; init; }

    /// <summary>A hash of the request ID that the caller has chosen, of the caller and of the call; null without such an ID.</summary>
    public string? CallId { get; init; }
}

/// <summary>Tells a caller that its request is stored.</summary>
/// <param name="Id">See <see cref="OpenRequest.Id"/>.</param>
/// <param name="Answer">Null if the request has no answer yet.</param>
internal sealed record RequestReceipt(string Id, OperationOutcome? Answer);

/// <summary>Handles the signals and the requests of an instance, in the key's turn.</summary>
internal readonly struct InstanceInbox(WorkflowEngine engine, string key, InstanceStore store)
{
    private InstanceEvents Events => new(engine.Definition, key, store.Now, store.SentAt);

    public ValueTask AddSignalAsync(SignalDelivery signal) => AddAsync(signal, request: null);

    /// <summary>Takes a request that has arrived as a message. Its sender, if it waits, gets the answer as a message too.</summary>
    public async ValueTask AddMessageAsync(SignalDelivery request)
    {
        var sender = store.MessageAnswer;
        await AddAsync(request, new(CreateId()) { ReplyTo = sender?.Address }).ConfigureAwait(false);
        sender?.IsTaken = true;
    }

    /// <summary>Takes the request of a caller, from its <see cref="RequestRelay"/>.</summary>
    public async ValueTask<RequestReceipt> AddCallAsync(SignalDelivery request)
    {
        if (request.CallId is not null && await store.Answers.FindRequestAsync(request.CallId).ConfigureAwait(false) is { } earlier)
        {
            return new(earlier, Answer: null);
        }

        var id = request.CallId is null ? CreateId() : OpenRequest.CreateId(store.Now, request.CallId);
        store.Answers.SetCurrentRequest(id);
        await AddAsync(request, new(id) { IsCall = true }).ConfigureAwait(false);
        return new(id, store.Answers.CurrentAnswer);
    }

    private string CreateId() => OpenRequest.GetIdPrefix(store.Now) + engine.CreateId();

    private bool HasWaitingSender(string method, OpenRequest? request) => request is { IsCall: true } or { ReplyTo: not null }
        || (!store.IsOneWay && engine.Definition.Contract.Find(method)?.On is null);

    private void ReportDropped(string method)
    {
        var (monitor, instanceKey) = (engine.Monitor, key);
        store.AfterCommit(() => monitor.OnSignalDropped(instanceKey, method));
    }

    private async ValueTask AddAsync(SignalDelivery delivery, OpenRequest? request)
    {
        var life = new InstanceLife(engine, key, store);
        var (instance, method) = (life.EndIfTimedOut(), delivery.Method);
        var starts = new WaitingStarts(engine, key, store);
        if (delivery.Input is { } stoppedInput && starts.TakeCurrent() is { } stopped)
        {
            if (!instance.IsActive || instance.Id != stopped.Run)
            {
                starts.Discard(stopped, instance, stoppedInput, delivery.Restart);
                ReportDropped(method);
                return;
            }

            // The run that is being cancelled may still receive the signal.
            (instance, delivery) = (store.Instance, delivery with { Input = null, Restart = WorkflowRestart.Never });
        }

        var input = InstanceEvents.MayStart(instance, delivery.Restart) ? delivery.Input : null;
        if (input is not null)
        {
            instance = store.CreateRun(input);
        }
        else if (instance.EndedAt is not null && !HasWaitingSender(method, request))
        {
            // A subscription and a timer end with their run. Any other sender expects an effect, and would never see a refusal.
            if (engine.Definition.Contract.Find(method)?.On is null && !store.IsMessageDelayed)
            {
                throw new UndeliverableException(
                    $"the signal arrived after the workflow instance had ended as {instance.Phase}. Drop the message, or retry it when "
                    + "the instance runs again.");
            }

            ReportDropped(method);
            return;
        }
        else if (delivery.Restart != WorkflowRestart.Never && HasWaitingSender(method, request))
        {
            life.ThrowIfBeingCancelled();
        }

        Events.ThrowIfNotActive(instance);
        if (request is { IsCall: true })
        {
            instance = await store.Answers.PruneAsync(instance, store.Now).ConfigureAwait(false);
        }

        instance = Events.Signal(instance, method, delivery.Value, request);
        if (input is null && delivery is { Input: { } nextInput, Restart: not WorkflowRestart.Never }
            && !engine.Definition.DropsUnreceived(method) && engine.Definition.Safeguards.IsOn(Safeguard.UnreceivedSignalsRestart))
        {
            instance = StartingSignals.MarkLatest(instance, nextInput, delivery.Restart, InstanceLife.CurrentContext);
        }

        instance = input is null
            ? await store.AdvanceAsync(instance).ConfigureAwait(false)
            : await life.BeginAsync(instance, input).ConfigureAwait(false);
        Events.CheckWaitingSignals(instance);
    }
}
