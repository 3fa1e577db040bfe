using System.Collections.Immutable;

namespace Mesh.Gateway.Events;

/// <summary>The only topics that an endpoint exposes. It is metadata of the endpoint, and a feature of its requests.</summary>
/// <param name="Attributes">The attributes of the event types, by the names of their topics.</param>
internal sealed record ExposedTopics(ImmutableDictionary<string, ImmutableArray<object>> Attributes)
{
    public static ExposedTopics None { get; } = new(ImmutableDictionary<string, ImmutableArray<object>>.Empty);
}
