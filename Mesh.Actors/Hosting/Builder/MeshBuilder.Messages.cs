using System.Collections.Immutable;

namespace Mesh;

/// <content>The types that the application's own actors can send and store.</content>
public sealed partial class MeshBuilder
{
    private ImmutableArray<Type> _messageEntries = [];

    /// <summary>All types that the entries of <see cref="AllowMessages"/> stand for.</summary>
    internal ImmutableArray<Type> MessageTypes => Read.MessageTypes;

    /// <summary>
    /// Lets your own actors send the listed types to other nodes, and store them with Akka.Persistence, in Akka.NET's default JSON format.
    /// Mesh refuses every other type that has no serializer of its own.
    /// </summary>
    /// <remarks>
    /// <para>
    /// A listed type also allows its implementations and subclasses in the same assembly, the declared types of its members, and the
    /// standard collections of all these types. A marker interface or a base record is therefore often the only entry.
    /// </para>
    /// <para>
    /// You can call this method several times. List the same types on every node. Typed services do not need this method.
    /// </para>
    /// <para>
    /// Startup fails with a <see cref="MeshConfigurationException"/> if an entry is too general, such as <see cref="object"/>, or if a
    /// message contains something other than data, such as a <see cref="Type"/> or a delegate.
    /// </para>
    /// </remarks>
    /// <param name="types">The types of messages, events and snapshots, or their interfaces and base classes.</param>
    public MeshBuilder AllowMessages(params Type[] types)
    {
        ArgumentNullException.ThrowIfNull(types);
        Array.ForEach(types, type => ArgumentNullException.ThrowIfNull(type, nameof(types)));
        (_messageEntries, _read) = ([.. _messageEntries, .. types], null);
        return this;
    }
}
