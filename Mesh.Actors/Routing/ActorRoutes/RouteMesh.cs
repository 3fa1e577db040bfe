using System.Runtime.CompilerServices;
using System.Text;
using Mesh.TypedServices;

namespace Mesh.Routing;

/// <summary>
/// The <see cref="IMesh"/> of one routed message. It can hold a call back instead of sending it, which is how a route learns the method
/// and the arguments of a message. The message's delegate then stays suspended in that call.
/// </summary>
/// <param name="sender">Sends the calls.</param>
/// <param name="message">Is told when a stopping node holds its call back.</param>
/// <param name="holdsFirstCall">Whether the first call is held back.</param>
internal sealed class RouteMesh(RouteSender sender, RoutedCall message, bool holdsFirstCall) : DelegatingMesh(sender.Mesh)
{
    private TaskCompletionSource<RouteRequest>? _held = holdsFirstCall ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null;
    private (ClientMethod Method, object?[] Arguments, object Task) _lastCall;
    private int _calls;
    private int _hasStopped;

    /// <summary>Completes with the call that is held back.</summary>
    public Task<RouteRequest> Held => _held!.Task;

    /// <summary>Whether the delegate has returned the task of its only call, so that none of its code follows that call.</summary>
    public bool IsOneCall { get; private set; }

    public override object Call(ClientMethod method, ContractProxy proxy, object?[] arguments)
    {
        Interlocked.Increment(ref _calls);
        _lastCall = (method, arguments, base.Call(method, proxy, arguments));
        return _lastCall.Task;
    }

    /// <summary>Notes the task that the delegate has returned.</summary>
    public TTask Observe<TTask>(TTask task)
    {
        IsOneCall = _calls == 1 && _lastCall.Task is TTask own && EqualityComparer<TTask>.Default.Equals(own, task);
        return task;
    }

    /// <summary>Returns the method and the JSON arguments of the held call; null if it is one of several calls in another format.</summary>
    public (string Method, byte[] Arguments)? ReadHeldCall()
    {
        TypedCall.TryRead(Held.Result.Payload.Span, out var method, out var format, out var arguments);
        if (format.IsEmpty)
        {
            return (Encoding.UTF8.GetString(method), arguments.ToArray());
        }

        return _calls == 1 ? _lastCall.Method?.ToJson(_lastCall.Arguments) : null;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<RequestResult> SendAsync(
        string service, string key, ReadOnlyMemory<byte> payload, RequestOptions options, CancellationToken cancellationToken)
    {
        if (holdsFirstCall)
        {
            _held!.TrySetResult(new(key, payload, options));
        }
        else if (await sender.SendAsync(new(key, payload, options), cancellationToken).ConfigureAwait(false) is { } result)
        {
            return result;
        }
        else if (Interlocked.Exchange(ref _hasStopped, 1) == 0)
        {
            _held = new();
            _held.SetResult(new(key, payload, options));
            message.OnHeldForStop();
        }

        // An exception would let the delegate or a filter react to a call that is about to be stored.
        return await new TaskCompletionSource<RequestResult>().Task.ConfigureAwait(false);
    }
}
