using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Opens and continues the streams of one typed service.</summary>
/// <param name="instances">Creates the service objects.</param>
/// <param name="maxReplyBytes">The maximum size of a page.</param>
/// <param name="clock">Measures how long streams wait for their callers.</param>
/// <param name="requestClock">Measures how long a page waits for an item. The page must end before its deadline on this clock.</param>
/// <param name="node">This node's name.</param>
internal sealed class StreamRunner(
    ServiceInstances instances, int maxReplyBytes, TimeProvider clock, TimeProvider requestClock, string node)
{
    private readonly OpenStreams _openStreams = new(node, clock);

    /// <inheritdoc cref="OpenStreams.CloseAllAsync"/>
    public Task CloseAllAsync() => _openStreams.CloseAllAsync();

    /// <summary>Starts a stream, and returns its first page.</summary>
    public async ValueTask<Reply> OpenAsync(
        Request request, PreparedMethod method, MethodCall call, CallTarget target, CancellationToken cancellationToken)
    {
        if (_openStreams.IsFullFor(request.CallerIdentity))
        {
            return Reply.Rejected(Reason.Overloaded, $"too many streams of '{request.Service}' are open on this node. Retry later, and "
                + "dispose of streams that you no longer read.");
        }

        using var logScope = instances.BeginLogScope(call.Method.Name, request.Key);
        var context = AmbientContext.Begin(request.Context);
        var end = new CancellationTokenSource(); // has no timer, so there is nothing to dispose of
        var changes = instances.BeginChanges(request, target, method.IsReadOnly);
        target.State?.FollowCommits();
        var instance = default(ServiceInstance);
        var filters = instances.Pipeline.GetIncoming(method.IsProtected);
        var onFailure = filters is null ? null : new FailedStreamCall(filters, call.Method, method.Attributes, call.Arguments, request);
        OpenStream stream;
        try
        {
            stream = method.Stream!.Open(await InvokeAsync().ConfigureAwait(false), end, ReleaseAsync, requestClock, call.Format);
        }
        catch (Exception exception)
        {
            await ReleaseAsync().ConfigureAwait(false);
            if (!method.IsAnswer(exception))
            {
                throw;
            }

            return method.ToReply(exception);
        }

        stream.MaxReplyBytes = maxReplyBytes;
        stream.AtEnd = changes is null ? null : changes.Accept; // throws if the stream has changed the state
        var origin = new StreamOrigin(method.FindAnswer, request.Key, request.CallerIdentity, context) { OnFailure = onFailure };
        return await _openStreams.BeginAsync(stream, origin, GetMaxItemWait(request), cancellationToken).ConfigureAwait(false);

        async ValueTask<object> InvokeAsync()
        {
            if (filters is null)
            {
                instance = await instances.CreateAsync(request, changes, outlivesRequest: true).ConfigureAwait(false);
                return method.Stream!.Invoke(instance.Service, call.Arguments, end.Token);
            }

            var incoming = new IncomingCall(filters, instances, method, request, call, end.Token, cancellationToken) { Changes = changes };
            try
            {
                await incoming.RunAsync().ConfigureAwait(false);
                return incoming.GetCheckedResult(call.Method.Info.ReturnType, isMethodResult: false)!;
            }
            finally
            {
                instance = incoming.Instance;
            }
        }

        async ValueTask ReleaseAsync()
        {
            if (changes is not null)
            {
                await changes.EndAsync().ConfigureAwait(false);
            }

            context?.End();
            await instance.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Handles a further request for an open stream.</summary>
    public async ValueTask<Reply> ContinueAsync(Request request, ContractMethod method, StreamRequest next, CancellationToken cancellationToken)
    {
        using var logScope = instances.BeginLogScope(method.Name, request.Key);
        return await _openStreams.ContinueAsync(request, next, GetMaxItemWait(request), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>How long a page may wait for an item: well within the deadline of its request.</summary>
    private static TimeSpan GetMaxItemWait(in Request request) => request.TimeLeft / 2;
}
