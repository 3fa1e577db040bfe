using Mesh.Storage.Postgres;

namespace Mesh.Storage.Tests.Postgres;

public sealed class TableLockTimeoutTests
{
    [Theory]
    [InlineData("100ms")]
    [InlineData("100ms", 2)]
    [InlineData("800ms", 250)]
    [InlineData("1600ms", 60_000)]
    [InlineData("100ms", 2, 900, 900, 900, 900)]
    [InlineData("400ms", 2, 100, 100, 100, 100, 100)]
    public void Setting_RecentCommits_CoversThreeOfTheFastestWithinBounds(string expected, params int[] commitMilliseconds)
    {
        var timeout = new TableLockTimeout();
        foreach (var milliseconds in commitMilliseconds)
        {
            timeout.RecordCommit(TimeSpan.FromMilliseconds(milliseconds));
        }

        Assert.Equal(expected, timeout.Setting);
    }
}
