using System.Collections.Immutable;

namespace Mesh.TestKit.Tests;

public sealed record Cart
{
    public ImmutableList<string> Lines { get; init; } = [];
}
