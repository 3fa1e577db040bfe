using Mesh.FailureDetection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.FailureDetection;

public sealed class ForcedExitTests
{
    [Theory]
    [InlineData(true, true, 25, 70)]
    [InlineData(true, true, 24, null)]
    [InlineData(true, false, 100, null)]
    [InlineData(false, true, 100, null)]
    public void Check_AfterSomeTime_ExitsOnlyIfAStarvedShutdownIsOverdue(bool hasDecided, bool isStarved, int seconds, int? expected)
    {
        var clock = new FakeTimeProvider();
        int? exitCode = null;
        var exit = new ForcedExit(new("node1", clock, NullLogger.Instance), TimeSpan.FromSeconds(15), code => exitCode = code);
        var reason = hasDecided ? new MeshEnd(ExitCode.Removed, "the cluster removed the node.") : null;
        var pool = PoolHealthTests.After(isStarved ? "........" : "r");

        exit.Check(reason, pool);
        clock.Advance(TimeSpan.FromSeconds(seconds));
        exit.Check(reason, pool);
        exit.Check(reason, pool);

        Assert.Equal(expected, exitCode);
    }
}
