using Mesh.Telemetry;
using Microsoft.Extensions.Logging;

namespace Mesh.TypedServices;

/// <summary>
/// Runs the calls of one typed service. For each call it creates the service object, invokes the method, serializes the result, disposes
/// of the object, and then accepts the method's changes. If any step throws, the changes are discarded.
/// </summary>
/// <param name="contract">The service's contract.</param>
/// <param name="instances">Creates the service objects.</param>
/// <param name="maxReplyBytes">The maximum size of a result.</param>
/// <param name="clock">Measures how long streams wait.</param>
/// <param name="node">This node's name.</param>
internal sealed class MethodRunner(ServiceContract contract, ServiceInstances instances, int maxReplyBytes, TimeProvider clock, string node)
{
    // Both arrays are indexed by ContractMethod.Index, and hold null for the methods of the other kind.
    private readonly ServiceMethod?[] _methods =
        [.. contract.Methods.Select(method => method.IsStream ? null : ServiceMethod.Create(method))];
    private readonly StreamMethod?[] _streams =
        [.. contract.Methods.Select(method => method.IsStream ? StreamMethod.Create(method) : null)];
    private readonly OpenStreams _openStreams = new(node, clock);

    /// <summary>Opens the logging scope of each request; null only in tests.</summary>
    public ILogger? Log { get; set; }

    /// <summary>Runs a method that is not a stream. Most methods complete synchronously, and then no state machine is needed.</summary>
    public ValueTask<Reply> RunAsync(in Request request, in MethodCall call, CancellationToken cancellationToken)
    {
        ValueTask<ReadOnlyMemory<byte>> result;
        try
        {
            result = instances.NeedDisposal
                ? InvokeAndDisposeAsync(request, call, cancellationToken)
                : InvokeAsync(instances.Create(request, call.State), call, cancellationToken);
            if (result.IsCompletedSuccessfully)
            {
                var reply = AcceptChanges(call.Method, call.State, result.Result, cancellationToken);
                call.State?.End();
                return new(reply);
            }
        }
        catch (Exception exception) // callers expect the exception from the task
        {
            result = ValueTask.FromException<ReadOnlyMemory<byte>>(exception);
        }

        return CompleteAsync(call.Method, call.State, result, cancellationToken);
    }

    /// <summary>Starts a stream, and returns its first page.</summary>
    public async ValueTask<Reply> OpenStreamAsync(Request request, MethodCall call, CancellationToken cancellationToken)
    {
        if (_openStreams.IsFull)
        {
            return Reply.Rejected(Reason.Overloaded, $"too many streams of '{contract.Name}' are open on this node. Retry later, and "
                + "dispose of streams that you no longer read.");
        }

        var state = call.State;
        using var logScope = BeginLogScope(call.Method, request.Key);
        var instance = await instances.CreateAsync(request, state, outlivesRequest: true).ConfigureAwait(false);
        OpenStream stream;
        try
        {
            stream = _streams[call.Method.Index]!.Open(instance.Service, call.Arguments, ReleaseAsync, clock, call.Format);
            stream.MaxReplyBytes = maxReplyBytes;
            stream.AtEnd = state is null ? null : state.Commit; // throws if the stream has changed the state
        }
        catch
        {
            await ReleaseAsync().ConfigureAwait(false);
            throw;
        }

        return await _openStreams.BeginAsync(stream, GetMaxItemWait(request), cancellationToken).ConfigureAwait(false);

        ValueTask ReleaseAsync()
        {
            state?.End();
            return instance.DisposeAsync();
        }
    }

    /// <summary>Handles a further request for an open stream.</summary>
    public async ValueTask<Reply> ContinueStreamAsync(
        Request request, ContractMethod method, StreamRequest next, CancellationToken cancellationToken)
    {
        using var logScope = BeginLogScope(method, request.Key);
        return await _openStreams.ContinueAsync(next, GetMaxItemWait(request), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>How long a page of a stream may wait for an item: well within the deadline of its request.</summary>
    private static TimeSpan GetMaxItemWait(in Request request) => request.TimeLeft / 2;

    /// <summary>Returns the reply for an exception that is a regular answer to the caller; null for any other exception.</summary>
    private static Reply? ToReply(Exception exception) => exception switch
    {
        IncompatibleStateException incompatible => incompatible.Answer,
        MeshException { IsRefusal: true } refusal => refusal.ToReply(),
        _ => null,
    };

    /// <summary>
    /// Invokes the method. The result is serialized here, before the scoped services that it may refer to are disposed of.
    /// </summary>
    private ValueTask<ReadOnlyMemory<byte>> InvokeAsync(object service, in MethodCall call, CancellationToken cancellationToken) =>
        _methods[call.Method.Index]!.InvokeAndSerializeAsync(service, call.Arguments, call.Format, cancellationToken);

    private async ValueTask<ReadOnlyMemory<byte>> InvokeAndDisposeAsync(
        Request request, MethodCall call, CancellationToken cancellationToken)
    {
        using var logScope = BeginLogScope(call.Method, request.Key);
        var instance = await instances.CreateAsync(request, call.State).ConfigureAwait(false);
        try
        {
            return await InvokeAsync(instance.Service, call, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await instance.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async ValueTask<Reply> CompleteAsync(
        ContractMethod method, RequestState? state, ValueTask<ReadOnlyMemory<byte>> result, CancellationToken cancellationToken)
    {
        try
        {
            return AcceptChanges(method, state, await result.ConfigureAwait(false), cancellationToken);
        }
        catch (Exception exception) when (ToReply(exception) is { } reply)
        {
            return reply;
        }
        finally
        {
            state?.End();
        }
    }

    /// <summary>Hands the changes of a method that has returned to its key, and returns the reply.</summary>
    private Reply AcceptChanges(
        ContractMethod method, RequestState? state, ReadOnlyMemory<byte> result, CancellationToken cancellationToken)
    {
        if (state is not null && result.Length <= maxReplyBytes) // an oversized result fails the request, so its changes are discarded
        {
            if (!method.IsReadOnly)
            {
                cancellationToken.ThrowIfCancellationRequested(); // the method may have ignored the token, but its caller gets no result
            }

            state.Commit(); // throws if a read-only method has changed something
        }

        return Reply.With(result);
    }

    /// <summary>
    /// A class that takes nothing from the container has no logger, so its requests do not pay for a scope. Call this only from an async
    /// method, which keeps the scope out of its caller's execution context.
    /// </summary>
    private IDisposable? BeginLogScope(ContractMethod method, string? key) =>
        instances.UsesContainer ? Log?.BeginScope(new RequestLogScope(contract.Name, key, method.Name)) : null;
}
