using Mesh.FailureDetection;
using Mesh.Membership;
using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Membership;

/// <summary>The replica <c>new</c> joins a ring whose other nodes do not report that ring.</summary>
public sealed class HandoverLimitTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly StateGossip _states;
    private readonly KeyOwnershipGuard _guard;
    private uint _reports;

    public HandoverLimitTests()
    {
        _states = new(_clock);
        _guard = new("s", Members.Of("new").Identity, _states, _ => true, (_, _) => false, _clock, Safeguards.All)
        {
            IsAbsent = _ => false,
            StandAside = new PublishedStandAside(),
        };
    }

    [Fact]
    public void GainedKey_FurtherNodesJoin_IsServedAfterFiveSecondsButNotFromMemory()
    {
        var key = GetKeys("new", "a", "b", "c", "new").First();
        Apply(seconds: 3, "a", "new");
        Apply(seconds: 1.5, "a", "b", "new");
        Assert.False(_guard.MayServeAt(key));

        Apply(seconds: 0.5, "a", "b", "c", "new");

        Assert.True(_guard.MayClaimAt(key));
        Assert.False(_guard.IsStandInAt(key));
        Assert.Null(_guard.ReadEpochAt(key));
        Assert.False(_guard.MayServeAt(GetKeys("a", "a", "b", "c", "new").First()));
    }

    [Fact]
    public void GainedKey_CameWithALaterRing_HasItsOwnWait()
    {
        var key = GetKeys("b", "a", "b", "new").Intersect(GetKeys("new", "a", "new")).First();
        Apply(seconds: 60, "a", "b", "new");

        Apply(seconds: 4, "a", "new");
        Assert.False(_guard.MayServeAt(key));

        Apply(seconds: 1, "a", "new");
        Assert.True(_guard.MayServeAt(key));
    }

    [Fact]
    public void GainedKey_FormerOwnerStillRunsIt_WaitsForTheRelease()
    {
        var keys = GetKeys("new", "a", "new").Take(2).ToArray();
        var report = new RingState("s", Digest: 1, Term: 1, Released: false) { Busy = BusyKeys.Of([keys[0]]) };
        _states.Receive(Members.Of("a").Identity, new Versioned<RingState>(report, 1));

        Apply(seconds: 60, "a", "new");
        Assert.Equal([false, true], keys.Select(_guard.MayServeAt));

        _states.Receive(Members.Of("a").Identity, new Versioned<RingState>(report with { Digest = 2, Busy = null }, 2));
        Assert.Equal([false, true], keys.Select(_guard.MayServeAt));

        _states.Receive(Members.Of("a").Identity, new Versioned<RingState>(report with { Released = true, Busy = null }, 3));
        Assert.True(_guard.MayServeAt(keys[0]));
    }

    [Fact]
    public void GainedKey_ANodeNeverNamesItsUnreleasedKeys_IsServedAfterTenSeconds()
    {
        var key = GetKeys("new", "a", "new").First();
        _states.Receive(Members.Of("a").Identity, new Versioned<RingState>(new("s", Digest: 1, Term: 1, Released: false), 1));

        Apply(seconds: 9, "a", "new");
        Assert.False(_guard.MayServeAt(key));

        Apply(seconds: 1, "a", "new");
        Assert.True(_guard.MayServeAt(key));
    }

    [Fact]
    public void GainedKey_FormerOwnerReleasedItOnAnEarlierRing_IsServedAfterASecond()
    {
        var key = GetKeys("a", "a", "b").Intersect(GetKeys("new", "a", "b", "c", "new")).First();
        Apply(seconds: 60, "a", "b");
        ReportRelease("b", "a", "b");
        Apply(seconds: 0.5, "a", "b", "new");
        ReportRelease("a", "a", "b", "new");
        ReportRelease("c", "a", "b", "new");
        Assert.False(_guard.MayServeAt(key));

        Apply(seconds: 0.5, "a", "b", "c", "new");
        Assert.True(_guard.MayServeAt(key));

        _states.Receive(Members.Of("a").Identity, new Versioned<RingState>(new("s", Digest: 1, Term: 2, Released: false), ++_reports));
        Assert.True(_guard.MayServeAt(key));
    }

    [Theory]
    [InlineData("a", "b")] // a still owns the key
    [InlineData("a", "b", "unknown")]
    public void GainedKey_FormerOwnerReportsAnotherRing_WaitsForFiveSeconds(params string[] reported)
    {
        var key = GetKeys("a", "a", "b").Intersect(GetKeys("new", "a", "b", "new")).First();
        Apply(seconds: 60, "a", "b");
        ReportRelease("a", reported);
        ReportRelease("b", "a", "b", "new");

        Apply(seconds: 4, "a", "b", "new");
        Assert.False(_guard.MayServeAt(key));

        Apply(seconds: 1, "a", "b", "new");
        Assert.True(_guard.MayServeAt(key));
    }

    [Fact]
    public void GainedKey_ANodeHasNotReachedTheRingOnWhichItOwnsTheKey_WaitsForThatNode()
    {
        var key = GetKeys("b", "a", "b").Intersect(GetKeys("new", "a", "b", "new")).First();
        Apply(seconds: 60, "a");
        Apply(seconds: 1, "a", "b");
        ReportRelease("a", "a", "b");
        ReportRelease("b", "a");

        Apply(seconds: 2, "a", "b", "new");
        Assert.False(_guard.MayServeAt(key));

        ReportRelease("b", "a", "b", "new");
        Assert.True(_guard.MayServeAt(key));
    }

    [Fact]
    public void GainedKey_ANodeOwnsItOnARingThatThisNodeSkipped_WaitsForThatNode()
    {
        var key = GetKeys("c", "a", "c").Intersect(GetKeys("new", "a", "c", "new")).First();
        Apply(seconds: 60, "a");
        Apply(seconds: 0, "a", "new");
        Apply(seconds: 2, "a", "c", "new");
        ReportRelease("a", "a", "c", "new");
        ReportRelease("c", "a");

        ReportRelease("c", "a", "c");

        Assert.False(_guard.MayServeAt(key));
    }

    private static MeshView CreateView(string[] nodes) => nodes
        .Aggregate(MembershipState.Of(Members.Of("new").Node, 16), (state, name) => state.With(Members.Of(name) with { Services = ["s"] }))
        .Refreshed().View;

    private static IEnumerable<ulong> GetKeys(string owner, params string[] nodes)
    {
        var ring = CreateView(nodes).Services["s"].Ring;
        return Enumerable.Range(0, 1_000).Select(key => Ring.PositionOf($"key-{key}")).Where(key => ring.Members[ring.OwnerAt(key)].Name == owner);
    }

    private void ReportRelease(string node, params string[] ring)
    {
        var report = new RingState("s", IncarnationRing.DigestOf(CreateView(ring).Services["s"]), Term: 1, Released: true);
        _states.Receive(Members.Of(node).Identity, new Versioned<RingState>(report, ++_reports));
    }

    private void Apply(double seconds, params string[] nodes)
    {
        _guard.ApplyView(CreateView(nodes));
        _guard.ReportWorkStopped(_guard.Rings);
        _clock.Advance(TimeSpan.FromSeconds(seconds));
    }
}
