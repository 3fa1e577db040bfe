using System.Collections.Frozen;

namespace Mesh.Upstreams;

/// <summary>The routes of all upstreams: an immutable value, replaced as a whole.</summary>
/// <param name="ByName">Each upstream's routes, by its name.</param>
/// <param name="ByHost">The same routes by host name, as <see cref="Primitives.HostName"/> compares them.</param>
internal sealed record UpstreamTable(
    FrozenDictionary<string, UpstreamRoutes> ByName, FrozenDictionary<string, UpstreamRoutes> ByHost)
{
    public static UpstreamTable Empty { get; } = new(
        FrozenDictionary<string, UpstreamRoutes>.Empty, FrozenDictionary<string, UpstreamRoutes>.Empty);
}
