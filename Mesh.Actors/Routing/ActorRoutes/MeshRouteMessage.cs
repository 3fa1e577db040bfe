using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Mesh.Routing;

namespace Mesh;

/// <summary>A message type of a route, which still needs its call.</summary>
/// <typeparam name="TContract">The contract of the service that the route calls.</typeparam>
/// <typeparam name="TMessage">The type of the message.</typeparam>
[SuppressMessage("Reliability", "CA2012", Justification = "Observe returns its argument, which is awaited once.")]
public sealed class MeshRouteMessage<TContract, TMessage>
    where TContract : class
    where TMessage : notnull
{
    private readonly MeshRouteBuilder<TContract> _route;
    private readonly Func<TMessage, string> _getKey;
    private bool _replies = true;

    internal MeshRouteMessage(MeshRouteBuilder<TContract> route, Func<TMessage, string> getKey) => (_route, _getKey) = (route, getKey);

    /// <summary>
    /// Makes the message one-way: its sender gets neither a result nor a failure. A failure is logged, and published as <c>Dropped</c>.
    /// </summary>
    public MeshRouteMessage<TContract, TMessage> WithoutReply()
    {
        _replies = false;
        return this;
    }

    /// <summary>Turns each message into a call, whose result is the reply to the sender. A null result becomes <c>Status.Success</c>.</summary>
    /// <typeparam name="TResult">The type of the reply.</typeparam>
    /// <param name="call">Calls the service, for the key of the message. The key's next message waits until the task has ended.</param>
    [OverloadResolutionPriority(2)] // an async lambda fits all overloads, and its result must not be dropped
    public MeshRouteBuilder<TContract> Call<TResult>(Func<TContract, TMessage, ValueTask<TResult>> call) =>
        Add(call, async (mesh, service, message) => await mesh.Observe(call(service, message)).ConfigureAwait(false));

    /// <inheritdoc cref="Call{TResult}(Func{TContract, TMessage, ValueTask{TResult}})"/>
    public MeshRouteBuilder<TContract> Call<TResult>(Func<TContract, TMessage, Task<TResult>> call) =>
        Add(call, async (mesh, service, message) => await mesh.Observe(call(service, message)).ConfigureAwait(false));

    /// <summary>Turns each message into a call without a result. The reply to the sender is <c>Status.Success</c>.</summary>
    /// <param name="call">Calls the service, for the key of the message. The key's next message waits until the task has ended.</param>
    [OverloadResolutionPriority(1)]
    public MeshRouteBuilder<TContract> Call(Func<TContract, TMessage, ValueTask> call) => Add(call, async (mesh, service, message) =>
    {
        await mesh.Observe(call(service, message)).ConfigureAwait(false);
        return null;
    });

    /// <inheritdoc cref="Call(Func{TContract, TMessage, ValueTask})"/>
    [OverloadResolutionPriority(-1)]
    public MeshRouteBuilder<TContract> Call(Func<TContract, TMessage, Task> call) => Add(call, async (mesh, service, message) =>
    {
        await mesh.Observe(call(service, message)).ConfigureAwait(false);
        return null;
    });

    private MeshRouteBuilder<TContract> Add(Delegate call, Func<RouteMesh, TContract, TMessage, ValueTask<object?>> getReply)
    {
        ArgumentNullException.ThrowIfNull(call);
        return _route.Add(new(
            typeof(TMessage),
            message => _getKey((TMessage)message),
            (mesh, key, message) => getReply(mesh, mesh.Get<TContract>(key), (TMessage)message))
        {
            Replies = _replies,
        });
    }
}
