using Mesh.Contracts;

namespace Mesh.TypedServices;

/// <summary>
/// Runs the calls of one typed service, except for streams. For each call it creates the service object, invokes the method through the
/// filters, serializes the result, disposes of the object, and then accepts the method's changes. If any step throws, the changes are
/// discarded.
/// </summary>
/// <param name="instances">Creates the service objects.</param>
/// <param name="maxReplyBytes">The maximum size of a result.</param>
internal sealed class MethodRunner(ServiceInstances instances, int maxReplyBytes)
{
    /// <summary>Runs a call. Most calls have no filters and complete synchronously, and then no state machine is needed.</summary>
    /// <param name="request">The request.</param>
    /// <param name="method">The method.</param>
    /// <param name="call">The call, without a view of the state.</param>
    /// <param name="state">The state of its key; null for a service without state.</param>
    /// <param name="cancellationToken">The method's token.</param>
    public ValueTask<Reply> RunAsync(in Request request, PreparedMethod method, MethodCall call, KeyState? state, CancellationToken cancellationToken)
    {
        if (instances.Pipeline.Incoming is { } filters && !call.Method.IsSystem)
        {
            var incoming = new IncomingCall(filters, instances, method, request, call, cancellationToken, cancellationToken) { KeyState = state };
            return RunFilteredAsync(incoming, request.Context, method, call);
        }

        return state?.Activate is null
            ? Begin(request, method, call, state, cancellationToken)
            : ActivateAndBeginAsync(request, method, call, state, cancellationToken);
    }

    /// <summary>Runs an activation or deactivation hook. Hooks have no caller, so they have neither filters nor a context.</summary>
    public async ValueTask RunHookAsync(Request request, RequestState state, string name, Func<IKeyLifecycle, ValueTask> hook)
    {
        using var logScope = instances.BeginLogScope(name, request.Key);
        AmbientContext.Hide();
        try
        {
            var instance = await instances.CreateAsync(request with { AttemptsId = null, Metadata = null }, state).ConfigureAwait(false);
            try
            {
                await hook((IKeyLifecycle)instance.Service).ConfigureAwait(false);
            }
            finally
            {
                await instance.DisposeAsync().ConfigureAwait(false);
            }

            state.Commit();
        }
        finally
        {
            state.End();
        }
    }

    private async ValueTask<Reply> ActivateAndBeginAsync(
        Request request, PreparedMethod method, MethodCall call, KeyState state, CancellationToken cancellationToken)
    {
        await state.Activate!().ConfigureAwait(false);
        return await Begin(request, method, call, state, cancellationToken).ConfigureAwait(false);
    }

    private ValueTask<Reply> Begin(in Request request, PreparedMethod method, MethodCall call, KeyState? state, CancellationToken cancellationToken)
    {
        call = call with { State = state?.Begin(method.IsReadOnly) };
        return request.Context is null
            ? RunUnfiltered(request, method, call, cancellationToken)
            : RunInContextAsync(request, method, call, cancellationToken);
    }

    private ValueTask<Reply> RunUnfiltered(in Request request, PreparedMethod method, in MethodCall call, CancellationToken cancellationToken)
    {
        ValueTask<ReadOnlyMemory<byte>> result;
        try
        {
            result = instances.NeedDisposal
                ? InvokeAndDisposeAsync(request, method, call, cancellationToken)
                : method.Call!.InvokeAndSerializeAsync(instances.Create(request, call.State), call.Arguments, call.Format, cancellationToken);
            if (result.IsCompletedSuccessfully)
            {
                var reply = AcceptChanges(call, result.Result, cancellationToken);
                call.State?.End();
                return new(reply);
            }
        }
        catch (Exception exception) // callers expect the exception from the task
        {
            result = ValueTask.FromException<ReadOnlyMemory<byte>>(exception);
        }

        return CompleteAsync(method, call, result, cancellationToken);
    }

    private async ValueTask<Reply> RunInContextAsync(Request request, PreparedMethod method, MethodCall call, CancellationToken cancellationToken)
    {
        var context = AmbientContext.Begin(request.Context);
        try
        {
            return await RunUnfiltered(request, method, call, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            context?.End();
        }
    }

    private async ValueTask<Reply> RunFilteredAsync(IncomingCall incoming, RequestContext? requestContext, PreparedMethod method, MethodCall call)
    {
        using var logScope = instances.BeginLogScope(call.Method.Name, incoming.Key);
        var context = AmbientContext.Begin(requestContext);
        try
        {
            ReadOnlyMemory<byte> result = default;
            try
            {
                await incoming.RunAsync().ConfigureAwait(false);
                if (call.Method.ResultType is { } type)
                {
                    result = method.Call!.SerializeResult(incoming.GetCheckedResult(type, incoming.HasSucceeded), call.Format);
                }
            }
            finally
            {
                await incoming.Instance.DisposeAsync().ConfigureAwait(false);
            }

            return incoming.HasSucceeded ? AcceptChanges(call with { State = incoming.State }, result, incoming.CancellationToken) : Reply.With(result);
        }
        catch (Exception exception) when (method.IsAnswer(exception))
        {
            return method.ToReply(exception);
        }
        finally
        {
            incoming.State?.End();
            context?.End();
        }
    }

    /// <summary>The result is serialized before the scoped services that it may refer to are disposed of.</summary>
    private async ValueTask<ReadOnlyMemory<byte>> InvokeAndDisposeAsync(
        Request request, PreparedMethod method, MethodCall call, CancellationToken cancellationToken)
    {
        using var logScope = instances.BeginLogScope(call.Method.Name, request.Key);
        var instance = await instances.CreateAsync(request, call.State).ConfigureAwait(false);
        try
        {
            return await method.Call!.InvokeAndSerializeAsync(instance.Service, call.Arguments, call.Format, cancellationToken)
                .ConfigureAwait(false);
        }
        finally
        {
            await instance.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask<Reply> CompleteAsync(
        PreparedMethod method, MethodCall call, ValueTask<ReadOnlyMemory<byte>> result, CancellationToken cancellationToken)
    {
        try
        {
            return AcceptChanges(call, await result.ConfigureAwait(false), cancellationToken);
        }
        catch (Exception exception) when (method.IsAnswer(exception))
        {
            return method.ToReply(exception);
        }
        finally
        {
            call.State?.End();
        }
    }

    /// <summary>Hands the changes of a method that has returned to its key, and returns the reply.</summary>
    private Reply AcceptChanges(in MethodCall call, ReadOnlyMemory<byte> result, CancellationToken cancellationToken)
    {
        if (call.State is { } state && result.Length <= maxReplyBytes) // an oversized result fails the request, so its changes are discarded
        {
            if (!call.Method.IsReadOnly)
            {
                cancellationToken.ThrowIfCancellationRequested(); // the method may have ignored the token, but its caller gets no result
            }

            state.Commit(); // throws if a read-only method has changed something
        }

        return Reply.With(result);
    }
}
