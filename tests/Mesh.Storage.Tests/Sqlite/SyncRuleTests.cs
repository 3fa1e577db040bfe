using Mesh.Storage.Sqlite;

namespace Mesh.Storage.Tests.Sqlite;

public sealed class SyncRuleTests
{
    private static readonly double[] Seconds = [0, 0.5, 0.9, 1, 1.5, 7, 7.5];

    [Fact]
    public void OneCommitASecondWaitsForTheDisk() => Assert.Equal([0, 1, 7], ThatWait(isStrict: false));

    [Fact]
    public void AllDoWhereAStoreWasNamed() => Assert.Equal(Seconds, ThatWait(isStrict: true));

    private static IEnumerable<double> ThatWait(bool isStrict)
    {
        var rule = new SyncRule(isStrict);
        return [.. Seconds.Where(second => rule.Waits(TimeSpan.FromSeconds(second)))];
    }
}
