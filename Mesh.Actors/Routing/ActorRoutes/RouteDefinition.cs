using System.Collections.Immutable;

namespace Mesh.Routing;

/// <summary>A route, as <c>AddRoute</c> declares it.</summary>
/// <param name="RegistryKey">The type under which Akka.Hosting's registry has the route's actor.</param>
/// <param name="Contract">The contract of the service that the route calls.</param>
/// <param name="Rules">One rule for each listed message type. The first that matches applies.</param>
internal sealed record RouteDefinition(Type RegistryKey, Type Contract, ImmutableArray<MessageRule> Rules)
{
    public MessageRule? FindRule(object message)
    {
        foreach (var rule in Rules)
        {
            if (rule.MessageType.IsInstanceOfType(message))
            {
                return rule;
            }
        }

        return null;
    }
}

/// <summary>Turns one type of message into a call. Both delegates run the application's code, and can throw.</summary>
/// <param name="MessageType">The type of the messages.</param>
/// <param name="GetKey">Returns the key of a message.</param>
/// <param name="CallAsync">Calls a key with a message. Returns the reply, or null if there is none.</param>
internal sealed record MessageRule(Type MessageType, Func<object, string?> GetKey, Func<RouteMesh, string, object, ValueTask<object?>> CallAsync)
{
    /// <summary>Whether the sender of a message gets the result or the failure.</summary>
    public bool Replies { get; init; } = true;
}
