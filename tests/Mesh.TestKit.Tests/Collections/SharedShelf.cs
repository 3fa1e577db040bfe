using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.TestKit.Tests.Collections;

/// <summary>One cluster with the shelf service for the tests of a class.</summary>
public sealed class SharedShelf : SharedClusters
{
    /// <summary>A query that first indexes thousands of keys can exceed the default deadline on a busy machine.</summary>
    private const string LongDeadline = "mesh.requests { default-deadline = 2m, max-deadline = 2m }";

    public Task<MeshTestCluster> GetAsync() => GetAsync(
        typeof(IShelf),
        () => MeshTestCluster.StartAsync(
            1, new FakeTimeProvider(), mesh => mesh.AddService<IShelf, ShelfService>(), new() { Timeout = TimeSpan.FromMinutes(1), Hocon = LongDeadline }));
}
