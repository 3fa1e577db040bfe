using Mesh.Routing;

namespace Mesh;

/// <summary>Lists the messages of a route. <c>AddRoute</c> passes an instance to your callback.</summary>
/// <typeparam name="TContract">The contract of the service that the route calls.</typeparam>
public sealed class MeshRouteBuilder<TContract>
    where TContract : class
{
    private readonly List<Type> _listed = [];
    private readonly List<MessageRule> _rules = [];

    internal MeshRouteBuilder()
    {
    }

    /// <summary>Lists a message type. Continue with <c>Call</c>, which names the method that the message calls.</summary>
    /// <remarks>As with <c>Receive</c> in an actor, the type includes derived types, and the first type that matches a message applies.</remarks>
    /// <typeparam name="TMessage">The type of the message.</typeparam>
    /// <param name="key">Returns the key that a message is for. The delegate runs on the sender's thread, so it must be quick.</param>
    /// <exception cref="ArgumentException">A type that was listed earlier matches all messages of this type.</exception>
    public MeshRouteMessage<TContract, TMessage> On<TMessage>(Func<TMessage, string> key)
        where TMessage : notnull
    {
        ArgumentNullException.ThrowIfNull(key);
        if (_listed.Find(typeof(TMessage).IsAssignableTo) is { } earlier)
        {
            throw new ArgumentException(
                $"On<{typeof(TMessage).Name}> would have no effect in the route to {typeof(TContract).Name}, because On<{earlier.Name}> comes "
                + "first and matches those messages. List each type once, and list a derived type before its base type.");
        }

        _listed.Add(typeof(TMessage));
        return new(this, key);
    }

    internal MeshRouteBuilder<TContract> Add(MessageRule rule)
    {
        if (_rules.Exists(earlier => earlier.MessageType == rule.MessageType))
        {
            throw new InvalidOperationException(
                $"On<{rule.MessageType.Name}> has a second Call in the route to {typeof(TContract).Name}. Give each message one Call.");
        }

        _rules.Add(rule);
        return this;
    }

    /// <exception cref="ArgumentException">The route has no message, or a message has no call.</exception>
    internal RouteDefinition Build(Type registryKey)
    {
        if (_listed.Count == 0)
        {
            throw new ArgumentException(
                $"The route to {typeof(TContract).Name} lists no message. Add a line such as "
                + "route.On<Deposit>(m => m.Account).Call((account, m) => account.Deposit(m.Amount)).");
        }

        return new(registryKey, typeof(TContract), [.. _listed.Select(GetRule)]);

        MessageRule GetRule(Type type) => _rules.Find(rule => rule.MessageType == type) ?? throw new ArgumentException(
            $"On<{type.Name}> has no Call in the route to {typeof(TContract).Name}. Append .Call((service, message) => service.Method(...)).");
    }
}
