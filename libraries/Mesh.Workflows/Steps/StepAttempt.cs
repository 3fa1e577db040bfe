using System.Diagnostics;
using System.IO.Hashing;
using System.Text;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Primitives;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>One attempt of a step. It runs outside the key's turn, and continues if the key moves.</summary>
/// <param name="Id">See <see cref="OpenOperation.Attempt"/>.</param>
/// <param name="Name">The name of the step.</param>
/// <param name="Number">See <see cref="StepContext.Attempt"/>.</param>
/// <param name="Run">See <see cref="StepContext.Run"/>.</param>
/// <param name="Body">The step's code and options.</param>
/// <param name="Origin">The instance.</param>
internal sealed record StepAttempt(string Id, string Name, int Number, int Run, StepBody Body, StepOrigin Origin)
{
    private static readonly ActivitySource Source = new(MeshTraces.SourceName);

    /// <summary>The progress of earlier attempts.</summary>
    public RawJson? Checkpoint { get; init; }

    /// <summary>The worker that the turn has reserved.</summary>
    public required Worker Worker { get; init; }

    /// <summary>The attempt's slot of a limit, if other steps wait for that slot.</summary>
    public SlotTicket? ContendedSlot { get; init; }

    /// <summary>Whether <see cref="MeshException.RetryLater"/> uses no attempt, because the step has not asked for too long.</summary>
    public bool MayBePostponed { get; init; }

    /// <summary>The <see cref="StoredFailure.PostponedSince"/> if this attempt asks for a later try.</summary>
    public DateTimeOffset? PostponedSince { get; init; }

    /// <summary>See <see cref="StepContext.Id"/>. Other systems store this ID, so its derivation must never change.</summary>
    public string StepId => new Guid(XxHash128.Hash(Encoding.UTF8.GetBytes($"{Origin.InstanceId}/{Name}")), bigEndian: true).ToString();

    /// <summary>Returns the first word of the name. The rest is often an ID, which must not become the name of a span.</summary>
    public string GetLabel()
    {
        var name = OperationNames.GetOwnName(Name);
        return (name.IndexOf(' ') is var end and > 0 ? name[..end] : name).ToString();
    }

    /// <summary>Runs the step's code. Never throws.</summary>
    /// <param name="definition">The workflow.</param>
    /// <param name="node">This node.</param>
    /// <param name="control">Tells whether and why the attempt was stopped.</param>
    public async Task<StepReport> RunAsync(WorkflowDefinition definition, NodeContext node, IAttemptControl control)
    {
        StepFlow.Current = this;
        BackgroundFlow.Enter();
        control.Connections?.Lease.Enter();
        var context = AmbientContext.Begin(Origin.Context);
        using var logScope = node.Log.BeginScope(new RequestLogScope(definition.Service, Origin.Key, Name));
        using var span = StartSpan(definition.Service, node.Name);
        StepReport report;
        try
        {
            // A step may return early, with a partial result, when its token is cancelled.
            var value = await RunInScopeAsync(definition.Service, control).ConfigureAwait(false);
            report = control.IsInterrupted ? new(Id, StepEnding.Interrupted) : new(Id, StepEnding.Succeeded) { Value = value };
        }
        catch (Exception exception) when (control.IsInterrupted || IsCausedByShutdown(exception, control))
        {
            report = new(Id, StepEnding.Interrupted);
        }
        catch (WorkflowFaultException fault)
        {
            report = new(Id, StepEnding.Blocked) { Error = fault.ToError() };
        }
        catch (MeshException refusal) when (refusal.IsDeliberateRefusal && definition.Safeguards.IsOn(Safeguard.RefusalsAreFinal))
        {
            var error = StoredError.FromRefusal(refusal, definition.Values.Json);
            report = new(Id, StepEnding.Failed) { Error = error with { Failure = StoredFailure.Create(error.Message, refusal) } };
        }
        catch (Exception exception) when (control.IsStopped)
        {
            report = CreateStopped(definition, node, control.TimeoutCause, exception);
        }
        catch (Exception exception) when (RetryLaterRules.Unwrap(exception) is MeshException { RetryLaterDelay: { } delay } later)
        {
            var named = RetryLaterRules.Clamp(node.Jitter.Lengthen(delay, definition.Service, Origin.Key, Name));
            report = MayBePostponed ? CreatePostponed(definition, node, later, named) : CreateCounted(definition, node, later, named);
        }
        catch (Exception exception)
        {
            report = CreateFailure(definition, node, $"threw {exception.GetType().Name}", exception);
        }

        if (report.Ending == StepEnding.Succeeded)
        {
            control.Connections?.OnSucceeded();
        }
        else if (report.Ending == StepEnding.Interrupted && control.Connections is { HasBegun: false })
        {
            report = report with { HasNotBegun = true };
        }

        context?.End();
        span?.SetTag(Labels.Outcome, $"{report.Ending}").SetTag("error.type", report.Error?.Code)
            .SetStatus(report.Error is null ? ActivityStatusCode.Unset : ActivityStatusCode.Error);
        return Restrict(report, definition);
    }

    /// <summary>Returns the report of an attempt that was stopped. It counts as failed only if it has timed out.</summary>
    public StepReport CreateStopped(WorkflowDefinition definition, NodeContext node, string? timeoutCause, Exception? exception = null) =>
        timeoutCause is null
            ? new(Id, StepEnding.Interrupted)
            : Restrict(CreateFailure(definition, node, "timed out", new TimeoutException(timeoutCause, exception)), definition);

    private static StepReport Restrict(StepReport report, WorkflowDefinition definition) =>
        report.Error is { } error ? report with { Error = error.Restrict(definition.Settings.StoresExceptions) } : report;

    /// <summary>During the grace period, a step can meet <c>ApplicationStopping</c>, or a service that has already stopped.</summary>
    private static bool IsCausedByShutdown(Exception exception, IAttemptControl control) =>
        control is { IsNodeStopping: true, TimeoutCause: null }
        && exception is OperationCanceledException or ObjectDisposedException or MeshException { Reason: Reason.Draining or Reason.Moved };

    private async Task<RawJson?> RunInScopeAsync(string service, IAttemptControl control)
    {
        if (control.Connections?.EnterAsync(Origin.Workflow, control.Token).AsTask() is { IsCompletedSuccessfully: false } entering)
        {
            await entering.ConfigureAwait(false);
            control.ThrowIfMayNotBegin();
        }

        using var tracked = WorkTracker.Current?.BeginMethod($"the step '{Name}' of {service}/{Origin.Key}");
        var scope = new AttemptScope(Origin.Workflow, Origin.Key);
        await using (scope.ConfigureAwait(false))
        {
            var services = control.Connections?.Begin(scope.Services) ?? scope.Services;
            var step = new StepContext(StepId, Number, control.Token) { Run = Run, Services = services, Checkpoints = control.Checkpoints };
            var filters = Origin.Workflow.Activator.StepFilters;
            if (filters.Count == 0)
            {
                var running = scope.Bind(Body.RunAsync)(step);
                control.Connections?.Lease.IsStarting = false;
                return await running.ConfigureAwait(false);
            }

            // The step's services are resolved after the filters, which may first select a tenant in the scope.
            var call = new StepCall(service, Origin.Key, Name, step) { Options = Body.Options };
            var filtered = new FilteredStep(
                filters, call, async () => await scope.Bind(Body.RunAsync)(step).ConfigureAwait(false), control);
            var filtering = filtered.RunAsync();
            control.Connections?.Lease.IsStarting = false;
            return await filtering.ConfigureAwait(false);
        }
    }

    private StepReport CreatePostponed(WorkflowDefinition definition, NodeContext node, MeshException later, TimeSpan delay)
    {
        var reason = StoredFailure.DescribeRetryLater(later.ReadMessage());
        node.Retries.AddPostponed(definition.Service);
        node.ThrottledLog.Of($"{definition.Service} {GetLabel()} postponed").WorkPostponed(definition.Service, Origin.Key, Name, delay, reason);
        var error = StoredError.Create(RetryLaterRules.Code, $"The step '{Name}' has asked for a later try.", later);
        return new(Id, StepEnding.Retrying)
        {
            Error = error with { Failure = StoredFailure.Create(reason, exception: null) with { PostponedSince = PostponedSince } },
            RetryAfter = delay,
            IsPostponed = true,
        };
    }

    private StepReport CreateCounted(WorkflowDefinition definition, NodeContext node, MeshException later, TimeSpan delay)
    {
        var report = CreateFailure(definition, node, "asked for a later try after more than 24 hours", later);
        return report is { Ending: StepEnding.Retrying, Error: { Failure: { } failure } error }
            ? report with
            {
                Error = error with { Failure = failure with { PostponedSince = PostponedSince } },
                RetryAfter = RetryLaterRules.GetCountedDelay(delay, report.RetryAfter),
            }
            : report;
    }

    private StepReport CreateFailure(WorkflowDefinition definition, NodeContext node, string what, Exception exception)
    {
        var options = Body.Options;
        object maxAttempts = options.MaxAttempts == StepOptions.UnlimitedAttempts ? "unlimited" : options.MaxAttempts;
        node.ThrottledLog.Of($"{definition.Service} {GetLabel()}")
            .StepFailed(exception, Number, maxAttempts, Name, Origin.Key, definition.Service);
        var error = StoredError.Create(StoredError.StepFailedCode, $"Attempt {Number} of {maxAttempts} of the step '{Name}' {what}.", exception);
        var delay = node.Jitter.Shorten(options.GetRetryDelay(Number), definition.Service, Origin.Key, Name, Number);
        return Number < options.MaxAttempts
            ? new(Id, StepEnding.Retrying) { Error = error, RetryAfter = delay }
            : new(Id, StepEnding.Failed) { Error = error };
    }

    private Activity? StartSpan(string service, string node) =>
        Source.HasListeners() && ActivityContext.TryParse(Origin.Trace, traceState: null, isRemote: true, out var parent)
            ? Source.StartActivity($"step {GetLabel()}", ActivityKind.Internal, parent)?
                .AddTag(Labels.Service, service)
                .AddTag(Labels.Node, node)
                .AddTag("mesh.workflow.step", Name)
                .AddTag("mesh.workflow.attempt", Number)
            : null;
}

/// <summary>What a step's code needs of the object that watches its attempt. Thread-safe.</summary>
internal interface IAttemptControl
{
    StepAttempt Attempt { get; }

    CancellationToken Token { get; }

    IStepCheckpoints Checkpoints { get; }

    /// <summary>Null if the node has no budget of connections.</summary>
    StepConnections? Connections { get; }

    /// <summary>Whether the attempt was told to stop. Its token is cancelled a moment later.</summary>
    bool IsStopped { get; }

    /// <summary>Whether the node has stopped the attempt because the node stops. How the attempt ends then does not count.</summary>
    bool IsInterrupted { get; }

    bool IsNodeStopping { get; }

    /// <summary>Says which timeout has stopped the attempt; null if none has.</summary>
    string? TimeoutCause { get; }

    bool HasEnded { get; }

    void Stop();

    /// <summary>Called after a wait before the step's code, in which the attempt may have been stopped, or may have lost its lease.</summary>
    void ThrowIfMayNotBegin();

    /// <summary>Cancels the step's token. Unlike after <see cref="Stop"/>, an exception then counts as a failure.</summary>
    void CancelToken();

    /// <summary>Stops the time of <see cref="StepOptions.CheckpointTimeout"/>, because a slow store is not the step's fault.</summary>
    void OnCheckpointBegun();

    void OnCheckpointEnded();
}

/// <summary>What the steps of an instance need of its execution.</summary>
internal sealed record StepOrigin(string Key, string InstanceId, WorkflowObject Workflow, RequestContext? Context, string? Trace);
