using System.Collections.Frozen;
using Akka.Cluster;
using Mesh.Configuration;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;

namespace Mesh.Tests.Membership;

public sealed class LeaseGrantorTests
{
    private static readonly LeaseOptions Options = new(TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(15));
    private static readonly NodeIdentity Voter = new("voter", 1);
    private static readonly NodeIdentity X = new("x", 7);

    // How long a grant lasts on the voter's clock: the lease's duration, plus 4 ms for clock drift and 1 ms for rounding.
    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(4_005);

    private readonly LeaseGrantor _grantor = new(Options, At(0), hasNoPast: true);

    public static TheoryData<MemberStatus?, MemberStatus, bool, bool> Views => new()
    {
        { MemberStatus.Up, MemberStatus.Up, true, true },
        { MemberStatus.Up, MemberStatus.Joining, true, true },
        { MemberStatus.Up, MemberStatus.Leaving, true, true },
        { MemberStatus.Up, MemberStatus.Up, false, false },
        { MemberStatus.Up, MemberStatus.Down, true, false },
        { MemberStatus.Leaving, MemberStatus.Up, true, true },
        { MemberStatus.Exiting, MemberStatus.Up, true, true },
        { MemberStatus.Down, MemberStatus.Up, true, false },
        { MemberStatus.Joining, MemberStatus.Up, true, false },
        { MemberStatus.WeaklyUp, MemberStatus.Up, true, false },
        { null, MemberStatus.Up, true, false },
    };

    [Theory]
    [MemberData(nameof(Views))]
    public void TryGrant_DependsOnMemberStatusAndReachability(MemberStatus? self, MemberStatus x, bool reachable, bool granted)
    {
        _grantor.ApplyView(View(self, Member(X, x, reachable)), At(1));

        Assert.Equal(granted, _grantor.TryGrant(X, At(2)));
        Assert.False(_grantor.TryGrant(X with { Incarnation = 8 }, At(2)));
    }

    /// <summary>
    /// A node may still have a lease from the voter's former start, although a cluster that has formed again does not know it.
    /// </summary>
    [Fact]
    public void NobodyIsGrantedBeforeTheGrantsOfAFormerStartHaveEnded()
    {
        var grants = new LeaseGrantor(Options, At(0));
        grants.ApplyView(View(MemberStatus.Up, Member(X, MemberStatus.Up)), At(1));

        Assert.False(grants.TryGrant(X, At(4)));
        Assert.False(grants.TryGrant(X, Window - TimeSpan.FromMilliseconds(1)));
        Assert.True(grants.TryGrant(X, Window));
    }

    [Fact]
    public void TryGrant_MemberIsReachableAgain_Succeeds()
    {
        _grantor.ApplyView(View(MemberStatus.Up, Member(X, MemberStatus.Up, reachable: false)), At(1));
        Assert.False(_grantor.TryGrant(X, At(2)));
        _grantor.ApplyView(View(MemberStatus.Up, Member(X, MemberStatus.Up)), At(3));
        Assert.True(_grantor.TryGrant(X, At(4)));
        Assert.Empty(_grantor.FencesAt(At(5)));
    }

    [Fact]
    public void DownedMember_IsFencedPermanentlyFromItsLastGrant()
    {
        _grantor.ApplyView(View(MemberStatus.Up, Member(X, MemberStatus.Up)), At(1));
        _grantor.TryGrant(X, At(2));
        _grantor.ApplyView(View(MemberStatus.Up, Member(X, MemberStatus.Down)), At(3));

        Assert.Equal(new Fence(X, At(2) + Window - At(3)), Assert.Single(_grantor.FencesAt(At(3))));
        Assert.Equal(new Fence(X, TimeSpan.Zero), Assert.Single(_grantor.FencesAt(At(10))));
        _grantor.ApplyView(View(MemberStatus.Up, Member(X, MemberStatus.Up)), At(11));
        Assert.False(_grantor.TryGrant(X, At(12)));
    }

    [Fact]
    public void Fence_MemberWithoutAGrant_CountsFromTheVotersStart()
    {
        _grantor.Fence(X, At(1));

        Assert.Equal(new Fence(X, Window - At(1)), Assert.Single(_grantor.FencesAt(At(1))));
    }

    [Fact]
    public void AVoterThatIsDownDoesNotSayThatItsOwnGrantHasEnded()
    {
        _grantor.ApplyView(View(MemberStatus.Down, Member(Voter, MemberStatus.Down), Member(X, MemberStatus.Down)), At(1));

        Assert.Equal(X, Assert.Single(_grantor.FencesAt(At(1))).Node);
    }

    [Fact]
    public void AFenceIsToldForAMinuteTheNewestFirst()
    {
        _grantor.Fence(X, At(1));
        _grantor.Fence(X with { Incarnation = 8 }, At(2));
        _grantor.Fence(X, At(30)); // the fence exists already

        Assert.Equal([8, 7], _grantor.FencesAt(At(60)).Select(fence => fence.Node.Incarnation));
        Assert.Equal([8], _grantor.FencesAt(At(61)).Select(fence => fence.Node.Incarnation));
    }

    [Fact]
    public void ReportSilent_MembersWithoutRecentGrants_ListsTheMostRecentFirst()
    {
        NodeIdentity[] nodes = [X, new("y", 1), new("z", 1)];
        _grantor.ApplyView(View(MemberStatus.Up, [.. nodes.Select(node => Member(node, MemberStatus.Up)), Member(Voter, MemberStatus.Up)]), At(1));
        _grantor.TryGrant(nodes[0], At(2));
        _grantor.TryGrant(nodes[1], At(3));
        _grantor.TryGrant(nodes[2], At(7.5));
        _grantor.ApplyView(View(MemberStatus.Up, Member(X, MemberStatus.Down), Member(nodes[1], MemberStatus.Up, reachable: false)), At(8));

        Assert.Equal([new Silence(nodes[1], At(5)), new Silence(X, At(6))], _grantor.ReportSilentAt(At(8)).AsEnumerable());
        Assert.Equal(At(6), _grantor.SilenceOf(X, At(8)));
    }

    internal static MeshView View(MemberStatus? self, params MeshMember[] others) => new(
        1,
        self is { } status ? Member(Voter, status) : null,
        [.. others],
        null,
        FrozenDictionary<string, ServiceView>.Empty);

    internal static MeshMember Member(NodeIdentity node, MemberStatus status, bool reachable = true) =>
        Members.Of(node.Name, node.Incarnation, reachable) with { Status = status, Voter = true };

    private static TimeSpan At(double seconds) => TimeSpan.FromSeconds(seconds);
}
