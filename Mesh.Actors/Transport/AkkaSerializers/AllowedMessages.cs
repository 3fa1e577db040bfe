using System.Collections.Concurrent;
using System.Collections.Frozen;
using Akka.Actor;
using Akka.Actor.Setup;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Transport;

/// <summary>The types that one actor system reads and writes as JSON. Thread-safe.</summary>
/// <remarks>The list is a <see cref="Setup"/>, because Akka.NET creates its serializers again whenever an extension adds configuration.</remarks>
/// <param name="types">The result of <see cref="MessageTypeSearch"/>.</param>
/// <param name="log">Receives an error for each type that could not be written.</param>
internal sealed class AllowedMessages(IReadOnlyCollection<Type> types, ILogger log) : Setup
{
    private readonly FrozenSet<Type> _types = types.ToFrozenSet();
    private readonly ConcurrentDictionary<Type, bool> _logged = new();
    private readonly FrozenDictionary<string, Type> _byKey = types
        .Select(type => (Key: TypeKey.Create(type), Type: type))
        .Where(entry => entry.Key is not null)
        .DistinctBy(entry => entry.Key)
        .ToFrozenDictionary(entry => entry.Key!, entry => entry.Type);

    public ILogger Log => log;

    public bool IsEmpty => _types.Count == 0;

    /// <summary>Returns the list of an actor system, which is empty if the system has no such setup.</summary>
    public static AllowedMessages Get(ActorSystem system) =>
        system.Settings.Setup.Get<AllowedMessages>().GetOrElse(new([], NullLogger.Instance));

    public bool Contains(Type type) => _types.Contains(type);

    /// <summary>Returns the entry with a <see cref="TypeKey"/>, or null if there is none.</summary>
    public Type? Find(string? key) => key is null ? null : _byKey.GetValueOrDefault(key);

    /// <summary>Logs the first failure for each type of message. A failed snapshot reaches only its actor, which often ignores it.</summary>
    public void LogWriteFailure(Type message, string reason)
    {
        if (_logged.TryAdd(message, true))
        {
            log.MessageNotSerialized(message, reason);
        }
    }
}
