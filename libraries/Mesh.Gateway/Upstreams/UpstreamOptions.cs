using System.Collections.Immutable;
using Mesh.Primitives;

namespace Mesh.Upstreams;

/// <summary>The sections <c>mesh.http</c>, <c>mesh.upstreams</c> and <c>mesh.upstream-defaults</c>.</summary>
/// <remarks>Every node checks the keys of these sections. Only a node with a gateway reads the values.</remarks>
/// <param name="Http">How requests are forwarded.</param>
/// <param name="Sections">The upstreams that have a section, sorted by name.</param>
internal sealed record UpstreamOptions(HttpOptions Http, ImmutableArray<UpstreamSection> Sections)
{
    /// <summary>Reads the options, and adds each error to <paramref name="settings"/>.</summary>
    public static UpstreamOptions Read(SettingsReader settings) => new(HttpOptions.Read(settings), UpstreamReader.Read(settings));
}
