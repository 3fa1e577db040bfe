using System.Collections.Immutable;
using Mesh.TypedServices;

namespace Mesh;

/// <content>Transient topics.</content>
public sealed partial class MeshBuilder
{
    private ImmutableList<Type> _transientEvents = [];

    /// <summary>The names of the transient topics, sorted.</summary>
    internal ImmutableArray<string> TransientTopics =>
        [.. _transientEvents.Select(type => Topic.Read(type, Json).Topic?.Name).OfType<string>().Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Whether the node only publishes and listens, and holds no keys of transient topics.</summary>
    internal bool IsCallerOnly { get; private set; }

    /// <summary>
    /// Declares a topic as transient. Its events are never stored. They reach only listeners, at most once, and in the order of each
    /// publisher.
    /// </summary>
    /// <remarks>
    /// <para>
    /// Call this method on every node that publishes the topic. Publish with <see cref="IMesh.PublishAsync{T}"/>, or with
    /// <see cref="IEvents"/> to send the events after a method's commit.
    /// </para>
    /// <para>
    /// If the event type is invalid, or if a service of this node subscribes to the topic, startup fails with a
    /// <see cref="MeshConfigurationException"/>.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The event type.</typeparam>
    public MeshBuilder AddTransientTopic<T>()
        where T : notnull
    {
        _transientEvents = _transientEvents.Add(typeof(T));
        _read = null;
        return this;
    }

    private IEnumerable<string?> ValidateTransientTopics() => _transientEvents.Select(type => Topic.Read(type, Json).Fault);
}
