using Mesh.FunctionalTests.Processes;
using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Mesh.FunctionalTests.Processes." + nameof(LongestFirst), "Mesh.FunctionalTests")]

namespace Mesh.FunctionalTests.Processes;

/// <summary>Begins with the tests that wait longest. Begun late, they would go on alone while the processors are idle.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly string[] Longest = [nameof(VotersTests), nameof(ThreeProcesses), nameof(StoreLossTests)];

    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) => testCollections
        .OrderByDescending(collection => Longest.Any(name => collection.DisplayName.EndsWith(name, StringComparison.Ordinal)));
}
