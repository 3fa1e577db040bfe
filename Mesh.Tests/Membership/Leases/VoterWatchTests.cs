using System.Collections.Frozen;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

public sealed class VoterWatchTests
{
    private static readonly Quorum Three = Quorum.Of(TestOptions.Of("mesh.node { hostname = n1, seeds = \"n1:4053,n2:4053,n3:4053\" }").Node);
    private static readonly DateTimeOffset Now = new(2026, 11, 23, 2, 35, 6, TimeSpan.Zero);

    private readonly VoterWatch _watch = new(Three);

    [Fact]
    public void AVoterThatStaysSilentIsReportedOnceAfterAMinute()
    {
        var reported = new List<int>();
        for (var minute = 0; minute < 180; minute++)
        {
            var missing = _watch.Judge([Silent("n2", minute)], View("n1", "n3"), out var returned);
            Assert.Empty(returned);
            Assert.Equal(minute >= 1 ? 1 : 0, missing.Length);
            reported.AddRange(missing.Where(voter => voter.IsNew).Select(_ => minute));
        }

        Assert.Equal([1], reported);
    }

    [Fact]
    public void MissingVoter_Returns_IsReportedOnce()
    {
        _watch.Judge([Silent("n2", 2)], View("n1", "n3"), out _);

        _watch.Judge([], View("n1", "n2", "n3"), out var returned);
        _watch.Judge([], View("n1", "n2", "n3"), out var later);

        Assert.Equal([new HostPort("n2", 4053)], returned.AsEnumerable());
        Assert.Empty(later);
    }

    [Fact]
    public void ANodeThatComesBackAtAnotherPortIsReportedAtOnce()
    {
        _watch.Judge([], View("n1", "n2", "n3"), out _);
        var moved = Members.Of("n2", 2) with { Node = new UniqueAddress(new Address("akka.tcp", "mesh", "n2", 5053), 2) };

        var voter = Assert.Single(_watch.Judge([Silent("n2", 0)], View([Members.Of("n1"), moved]), out _));

        Assert.True(voter.IsNew);
        Mentions.All(VoterText.Advice(voter), "n2", "n2:5053", "not a voter", "previous address", "pbm mesh voters replace n2:4053 n2");
    }

    [Fact]
    public void SilentVotersAreListedWithTheirTimes() => Assert.Equal(
        "n2:4053 since 2026-11-23 00:34 UTC, n3:4053 since this node started",
        VoterText.List([Silent("n2", 121), Silent("n3", 0) with { For = null }], Now));

    [Theory]
    [InlineData(true, "n1 n2 n3", "by an operator")]
    [InlineData(true, "n1 n2", "by an operator")]
    [InlineData(true, "n1 w", "no quorum", "without the voters n2:4053 and n3:4053")]
    [InlineData(false, "n1 n2 n3", "unreachable")]
    public void ALostMajorityIsTheReasonWhyAReachableMemberIsDown(bool reachable, string present, params string[] why)
    {
        MeshMember[] members = [.. present.Split(' ').Select(name => Members.Of(name)), Members.Of("n3", 7, reachable: false)];

        Mentions.All(DownReason.Of(Members.Of("n1", reachable: reachable), members, Three.Addresses), why);
    }

    private static SilentVoter Silent(string host, double minutes) => new(new HostPort(host, 4053), TimeSpan.FromMinutes(minutes));

    private static MeshView View(params string[] names) => View([.. names.Select(name => Members.Of(name))]);

    private static MeshView View(ImmutableArray<MeshMember> members) => new(1, null, members, null, FrozenDictionary<string, ServiceView>.Empty);
}
