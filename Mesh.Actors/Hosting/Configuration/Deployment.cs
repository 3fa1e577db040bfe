using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Primitives;

namespace Mesh.Hosting;

/// <summary>The deployment's configuration, as it was given.</summary>
internal sealed record Deployment(Config Hocon)
{
    /// <summary>Environment variables that have no effect.</summary>
    public ImmutableArray<UnreadVariable> Unread { get; init; } = [];

    /// <summary>The same on top of the reference and the environment, so that every setting has a value.</summary>
    public Config Settings { get; } = MergedConfig.Create(Hocon, MeshConfig.Reference(Environment.GetEnvironmentVariable));

    /// <summary>Reads the effective settings, after <see cref="MeshOptionsReader"/> has validated them.</summary>
    public SettingsReader Reader => field ??= new(Hocon, MeshConfig.Reference(Environment.GetEnvironmentVariable));
}
