using System.Collections.Immutable;

namespace Mesh.Benchmarks.Contenders;

/// <summary>A contender as another build of this program runs it: a change is measured beside what it replaces.</summary>
/// <param name="Present">The contender of the same name in this build.</param>
/// <param name="Folder">Where the other build has its <c>Mesh.Benchmarks.dll</c>.</param>
internal sealed record FormerBuild(IContender Present, DirectoryInfo Folder) : IContender
{
    /// <summary>What the name has in addition to that of the present contender.</summary>
    internal const string Suffix = "-former";

    /// <inheritdoc/>
    public string Name => Present.Name + Suffix;

    /// <inheritdoc/>
    public string Description => $"{Present.Name} of the build in {Folder.Name}";

    /// <inheritdoc/>
    public ImmutableDictionary<string, string?> Environment => Present.Environment;

    /// <inheritdoc/>
    public IDisposable? Prepare(ContenderPlace place) => Present.Prepare(place);

    /// <inheritdoc/>
    public Task<IContenderNode> StartAsync(ContenderPlace place, CancellationToken cancellation) =>
        throw new NotSupportedException("Its nodes are processes of the other build.");
}
