using Akka.Cluster;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Telemetry;

public sealed class MemberStatusCountsTests
{
    private readonly MemberStatusCounts _changes = new();

    [Fact]
    public void EachNewStatusIsCountedOnce()
    {
        var (joining, up) = (Members.Of("a") with { Status = MemberStatus.Joining }, Members.Of("a") with { Status = MemberStatus.Up });

        _changes.Update([], [joining]);
        _changes.Update([joining], [joining with { Reachable = false }]);
        _changes.Update([joining], [up]);
        _changes.Update([up], []);

        Assert.Equal(
            [(MemberStatus.Joining, 1L), (MemberStatus.Up, 1L), (MemberStatus.Removed, 1L)],
            _changes.Counts.Where(one => one.Count > 0));
    }
}
