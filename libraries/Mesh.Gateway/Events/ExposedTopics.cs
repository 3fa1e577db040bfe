using System.Collections.Immutable;

namespace Mesh.Gateway.Events;

/// <summary>The only topics that an endpoint exposes. It is metadata of the endpoint, and a feature of its requests.</summary>
/// <param name="Attributes">The attributes of the event types, by the names of their topics.</param>
/// <param name="Policies">The IDs of the policies among those attributes.</param>
internal sealed record ExposedTopics(ImmutableDictionary<string, ImmutableArray<object>> Attributes, ImmutableDictionary<string, byte[]> Policies)
{
    public static ExposedTopics None { get; } = new([], []);
}
