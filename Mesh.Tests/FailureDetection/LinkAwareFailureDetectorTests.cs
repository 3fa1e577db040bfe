using Akka.Event;
using Mesh.FailureDetection;

namespace Mesh.Tests.FailureDetection;

public sealed class LinkAwareFailureDetectorTests
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    private readonly EventStream _events = new(debug: false);
    private readonly LinkAwareFailureDetector _detector;
    private long _now = 1_000_000;
    private TimeSpan? _silence = TimeSpan.Zero;

    public LinkAwareFailureDetectorTests()
    {
        _detector = new LinkAwareFailureDetector(Pause, _events, () => _now) { Address = "akka.tcp://mesh@host:4053" };
        for (var beat = 0; beat < 20; beat++)
        {
            _now += 1_000;
            _detector.HeartBeat();
        }
    }

    [Theory]
    [InlineData(1, true, 6, false)]
    [InlineData(8, false, 6, false)]
    [InlineData(8, true, 24, true)]
    [InlineData(8, true, 25, false)]
    public void IsAvailable_ObserverIsStarved_WaitsLongerForAMemberThatWritesItsRow(int doubt, bool writesRow, int seconds, bool isAvailable)
    {
        LinkAwareFailureDetector.UseLinks(_events, new FakeEvidence(_ => null) { Doubt = doubt, HasRecentRow = writesRow });

        _now += seconds * 1_000;

        Assert.Equal(isAvailable, _detector.IsAvailable);
    }

    [Fact]
    public void IsAvailable_MemberHasJustJoined_WaitsUntilItsGraceEnds()
    {
        var evidence = new FakeEvidence(_ => null) { HasJustJoined = true };
        LinkAwareFailureDetector.UseLinks(_events, evidence);
        _now += 15_000;
        Assert.True(_detector.IsAvailable);

        evidence.HasJustJoined = false;
        Assert.False(_detector.IsAvailable);
    }

    [Fact]
    public void WithoutALinkItIsAkkasOwn()
    {
        _now += 4_000;
        Assert.True(_detector.IsAvailable);

        _now += 1_000;
        Assert.False(_detector.IsAvailable);
    }

    [Fact]
    public void AMemberThatTheLinkHearsIsReachable()
    {
        LinkAwareFailureDetector.UseLinks(_events, new FakeEvidence(_ => _silence));
        _now += 7_000;
        Assert.True(_detector.IsAvailable);

        _silence = Pause;
        Assert.True(_detector.IsAvailable);
    }

    [Fact]
    public void AMemberThatIsSilentOnBothIsUnreachableAtOnce()
    {
        LinkAwareFailureDetector.UseLinks(_events, new FakeEvidence(_ => _silence));
        _now += 5_000;
        _silence = Pause + TimeSpan.FromMilliseconds(1);
        Assert.False(_detector.IsAvailable);

        _silence = null;
        Assert.False(_detector.IsAvailable);
    }

    [Fact]
    public void ALinkVouchesForThreePausesOfRemotingAtMost()
    {
        LinkAwareFailureDetector.UseLinks(_events, new FakeEvidence(_ => _silence));
        _now += 9_000;
        Assert.True(_detector.IsAvailable);

        _now += 1;
        Assert.False(_detector.IsAvailable);
    }

    [Fact]
    public void IsAvailable_OwnThreadPoolIsStarved_DependsOnlyOnTheLink()
    {
        LinkAwareFailureDetector.UseLinks(_events, new FakeEvidence(_ => _silence) { IsStarved = true });
        _now += 60_000;
        Assert.True(_detector.IsAvailable);

        _silence = 2 * Pause;
        Assert.False(_detector.IsAvailable);
    }

    [Fact]
    public void IsAvailable_MemberIsKeptWhileStarved_DependsOnlyOnTheLink()
    {
        LinkAwareFailureDetector.UseLinks(_events, new FakeEvidence(_ => _silence) { KeepsMember = true });
        _now += 60_000;
        Assert.True(_detector.IsAvailable);

        _silence = 2 * Pause;
        Assert.False(_detector.IsAvailable);
    }

    [Fact]
    public void ALinkIsAskedOfTheMemberThatIsJudged()
    {
        LinkAwareFailureDetector.UseLinks(_events, new FakeEvidence(address => address == "akka.tcp://mesh@other:4053" ? _silence : null));
        _now += 5_000;
        Assert.False(_detector.IsAvailable);

        _detector.Address = "akka.tcp://mesh@other:4053";
        Assert.True(_detector.IsAvailable);
    }

    [Fact]
    public void AMemberThatOnlyARefusedCertificateKeepsAwayIsReachable()
    {
        var evidence = new FakeEvidence(_ => null) { HasDispute = true };
        LinkAwareFailureDetector.UseLinks(_events, evidence);
        _now += 15_000;
        Assert.True(_detector.IsAvailable);

        evidence.HasDispute = false;
        Assert.False(_detector.IsAvailable);
    }

    private sealed class FakeEvidence(Func<string, TimeSpan?> getSilence) : ILinkEvidence
    {
        public bool IsStarved { get; init; }

        public int Doubt { get; init; } = 1;

        public bool HasDispute { get; set; }

        public bool HasRecentRow { get; init; }

        public bool HasJustJoined { get; set; }

        public bool KeepsMember { get; init; }

        public bool IsKeptWhileStarved(string address) => KeepsMember;

        public bool IsStarting(string address, TimeSpan maxSilence) => HasJustJoined;

        public TimeSpan? GetSilence(string address) => getSilence(address);

        public bool IsInDispute(string address) => HasDispute;

        public bool WritesItsRow(string address) => HasRecentRow;
    }
}
