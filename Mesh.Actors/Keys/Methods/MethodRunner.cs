using System.Runtime.ExceptionServices;
using Mesh.Contracts;
using Mesh.Primitives;

namespace Mesh.Keys;

/// <summary>
/// Runs the calls of one typed service, except for streams. For each call it creates the service object, invokes the method through the
/// filters, serializes the result, disposes of the object, and then accepts the method's changes. If any step throws, the changes are
/// discarded.
/// </summary>
/// <param name="instances">Creates the service objects.</param>
/// <param name="maxReplyBytes">The maximum size of a result.</param>
internal sealed class MethodRunner(ServiceInstances instances, int maxReplyBytes)
{
    /// <summary>Runs a call on the shortest path that the call allows.</summary>
    public ValueTask<Reply> RunAsync(
        in Request request, PreparedMethod method, in MethodCall call, CallTarget target, CancellationToken cancellationToken)
    {
        if (target.State is null || RunningCall.Own is not { } running)
        {
            return StartAsync(request, method, call, target, cancellationToken);
        }

        running.IsStateless |= instances.Class.IsStateless;
        running.IsSynchronous = true;
        var reply = StartAsync(request, method, call, target, cancellationToken);
        running.IsSynchronous = reply.IsCompleted;
        return reply;
    }

    private ValueTask<Reply> StartAsync(
        in Request request, PreparedMethod method, in MethodCall call, CallTarget target, CancellationToken cancellationToken) =>
        WorkTracker.Current is { } tracker && !call.Method.IsSystem
            ? RunTrackedAsync(tracker, request, method, call, target, cancellationToken)
            : ChoosePathAsync(request, method, call, target, cancellationToken);

    private async ValueTask<Reply> RunTrackedAsync(
        WorkTracker tracker, Request request, PreparedMethod method, MethodCall call, CallTarget target, CancellationToken cancellationToken)
    {
        using var tracked = tracker.BeginMethod(Describe(call.Method.Name, request.Key), isBackground: request.Kind != RequestKind.Call);
        return await ChoosePathAsync(request, method, call, target, cancellationToken).ConfigureAwait(false);
    }

    private string Describe(string method, string? key) => $"the method '{method}' of {instances.Class.Contract.Name}/{key}";

    private ValueTask<Reply> ChoosePathAsync(
        in Request request, PreparedMethod method, in MethodCall call, CallTarget target, CancellationToken cancellationToken)
    {
        if (instances.Pipeline.GetIncoming(method.IsProtected) is { } filters && !call.Method.IsSystem)
        {
            var incoming = new IncomingCall(filters, instances, method, request, call, cancellationToken, cancellationToken) { Target = target };
            return RunFilteredAsync(incoming, request.Context, method, call);
        }

        return instances.NeedsDisposal || request.Metadata is FailureMetadata or { Context: not null } || instances.NeedsUnitOfWork(target.State)
            ? RunUnfilteredAsync(request, method, call, target, cancellationToken)
            : RunDirectly(request, method, call, target.State?.Begin(method.IsReadOnly), cancellationToken);
    }

    /// <summary>Runs an activation or deactivation hook. Hooks have no caller, so they have neither filters nor a context.</summary>
    public async ValueTask RunHookAsync(
        Request request, CallTarget target, string name, Func<IKeyLifecycle, ValueTask> hook, CancellationToken cancellationToken)
    {
        using var logScope = instances.BeginLogScope(name, request.Key);
        using var tracked = WorkTracker.Current?.BeginMethod(Describe(name, request.Key));
        AmbientContext.Hide();
        var changes = instances.BeginChanges(request, target, isReadOnly: false)!;
        try
        {
            var instance = await instances.CreateAsync(request with { AttemptsId = null, Metadata = null }, changes).ConfigureAwait(false);
            try
            {
                await hook((IKeyLifecycle)instance.Service).ConfigureAwait(false);
            }
            finally
            {
                await instance.DisposeAsync().ConfigureAwait(false);
            }

            await changes.PrepareAsync(cancellationToken).ConfigureAwait(false);
            changes.Accept();
        }
        finally
        {
            await changes.EndAsync().ConfigureAwait(false);
        }
    }

    /// <summary>The direct path, for a call that has at most state. If the method completes synchronously, no state machine runs.</summary>
    private ValueTask<Reply> RunDirectly(
        in Request request, PreparedMethod method, in MethodCall call, RequestState? state, CancellationToken cancellationToken)
    {
        ValueTask<ReadOnlyMemory<byte>> result;
        try
        {
            result = method.Call!.InvokeAndSerializeAsync(instances.Create(request, state), call.Arguments, call.Format, cancellationToken);
            if (result.IsCompletedSuccessfully)
            {
                var bytes = result.Result;
                Accept(method, state, bytes, cancellationToken);
                state?.End();
                return new(Reply.With(bytes));
            }
        }
        catch (Exception exception) // callers expect the exception from the task
        {
            result = ValueTask.FromException<ReadOnlyMemory<byte>>(exception);
        }

        return CompleteDirectCallAsync(method, state, result, cancellationToken);
    }

    private async ValueTask<Reply> CompleteDirectCallAsync(
        PreparedMethod method, RequestState? state, ValueTask<ReadOnlyMemory<byte>> result, CancellationToken cancellationToken)
    {
        try
        {
            var bytes = await result.ConfigureAwait(false);
            Accept(method, state, bytes, cancellationToken);
            return Reply.With(bytes);
        }
        catch (Exception exception) when (method.IsAnswer(exception))
        {
            return method.ToReply(exception);
        }
        finally
        {
            state?.End();
        }
    }

    private async ValueTask<Reply> RunUnfilteredAsync(
        Request request, PreparedMethod method, MethodCall call, CallTarget target, CancellationToken cancellationToken)
    {
        await target.ActivateAsync(request, cancellationToken).ConfigureAwait(false);
        var changes = instances.BeginChanges(request, target, method.IsReadOnly);
        using var logScope = instances.BeginLogScope(call.Method.Name, request.Key);
        var context = AmbientContext.Begin(request.Context);
        MethodOutcome outcome;
        try
        {
            var instance = await instances.CreateAsync(request, changes).ConfigureAwait(false);
            try
            {
                // The result is serialized before the scoped services that it may refer to are disposed of.
                outcome = request.Metadata is FailureMetadata failure
                    ? MethodOutcome.FromHandler(
                        await failure.HandleAsync(instance.Service, call.Method, request.Payload, cancellationToken).ConfigureAwait(false))
                    : new(await method.Call!.InvokeAndSerializeAsync(instance.Service, call.Arguments, call.Format, cancellationToken)
                        .ConfigureAwait(false));
            }
            finally
            {
                await instance.DisposeAsync().ConfigureAwait(false);
            }
        }
        catch (Exception exception) // FinishAsync answers or rethrows it
        {
            outcome = new() { Exception = exception };
        }

        return await FinishAsync(method, changes, context, outcome, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<Reply> RunFilteredAsync(IncomingCall incoming, RequestContext? requestContext, PreparedMethod method, MethodCall call)
    {
        using var logScope = instances.BeginLogScope(call.Method.Name, incoming.Key);
        var context = AmbientContext.Begin(requestContext);
        MethodOutcome outcome;
        try
        {
            try
            {
                await incoming.RunAsync().ConfigureAwait(false);
                var result = !incoming.IsFailureHandler && call.Method.ResultType is { } type
                    ? method.Call!.SerializeResult(incoming.GetCheckedResult(type, incoming.HasSucceeded), call.Format)
                    : default;
                outcome = incoming.IsFailureHandler
                    ? MethodOutcome.FromHandler(incoming.HasSucceeded) with { Exception = incoming.Cause }
                    : new(result) { DiscardsChanges = !incoming.HasSucceeded, Exception = incoming.Cause };
            }
            finally
            {
                await incoming.Instance.DisposeAsync().ConfigureAwait(false);
            }
        }
        catch (Exception exception) // FinishAsync answers or rethrows it
        {
            outcome = new() { Exception = exception };
        }

        return await FinishAsync(method, incoming.Changes, context, outcome, incoming.CancellationToken).ConfigureAwait(false);
    }

    /// <summary>Takes the changes of a call through the steps of the unit of work, and returns the call's reply.</summary>
    private async ValueTask<Reply> FinishAsync(
        PreparedMethod method, CallChanges? changes, AmbientContext? context, MethodOutcome outcome, CancellationToken cancellationToken)
    {
        RunningCall.Own?.HasReturned = true;
        try
        {
            if (outcome.Exception is null && !outcome.DiscardsChanges && changes is not null && Fits(outcome.Result))
            {
                await changes.PrepareAsync(cancellationToken).ConfigureAwait(false);
                Accept(method, changes, outcome.Result, cancellationToken);
            }
        }
        catch (Exception exception) // a part may run the application's code
        {
            outcome = new() { Exception = exception };
        }

        try
        {
            return outcome.Exception is { } failure
                ? AnswerOrThrow(method, changes, failure, cancellationToken)
                : Reply.With(outcome.Result);
        }
        finally
        {
            var ending = changes?.EndAsync() ?? default;
            context?.End();
            await ending.ConfigureAwait(false);
        }
    }

    private static Reply AnswerOrThrow(
        PreparedMethod method, CallChanges? changes, Exception exception, CancellationToken cancellationToken)
    {
        // A method that has run out of time has failed, even if the server has ended its transaction because of that.
        var cause = changes?.FindCause(exception);
        if (cause is RolledBackException rolledBack && !cancellationToken.IsCancellationRequested)
        {
            return rolledBack.Answer;
        }

        if (cause is not null || !method.IsAnswer(exception))
        {
            ExceptionDispatchInfo.Throw(cause ?? exception);
        }

        return method.ToReply(exception);
    }

    /// <summary>Whether a result is within the size limit. An oversized result fails the request, so its changes are discarded.</summary>
    private bool Fits(ReadOnlyMemory<byte> result) => result.Length <= maxReplyBytes;

    /// <summary>Hands the changes of a method that has returned to its key.</summary>
    private void Accept(PreparedMethod method, CallChanges? changes, ReadOnlyMemory<byte> result, CancellationToken cancellationToken)
    {
        if (changes is null || !Fits(result))
        {
            return;
        }

        if (!method.IsReadOnly)
        {
            cancellationToken.ThrowIfCancellationRequested(); // the method may have ignored the token, but its caller gets no result
        }

        changes.Accept(); // throws if a read-only method has changed something
    }

    /// <summary>The serialized result of a method and its filters, or their exception.</summary>
    private readonly record struct MethodOutcome(ReadOnlyMemory<byte> Result)
    {
        public Exception? Exception { get; init; }

        /// <summary>Set if a filter has supplied the result of a method that has not returned, or a failure handler has declined.</summary>
        public bool DiscardsChanges { get; init; }

        public static MethodOutcome FromHandler(bool isHandled) => isHandled ? new(FailureMetadata.Handled) : new() { DiscardsChanges = true };
    }
}
