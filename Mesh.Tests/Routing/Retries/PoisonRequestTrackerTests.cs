using Mesh.Routing;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Routing;

public sealed class PoisonRequestTrackerTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly PoisonRequestTracker _tracker;
    private readonly FakePeer _one = new("node1");
    private readonly FakePeer _two = new("node2");

    public PoisonRequestTrackerTests() => _tracker = new PoisonRequestTracker(_clock);

    [Fact]
    public void ARequestIsPoisonousAfterTwoLosses()
    {
        Assert.False(_tracker.IsPoisonous("s", "id"));
        _tracker.RecordLoss("s", "id", _one);
        Assert.False(_tracker.IsPoisonous("s", "id"));
        _tracker.RecordLoss("s", "id", _two);
        Assert.True(_tracker.IsPoisonous("s", "id"));
        Assert.False(_tracker.IsPoisonous("s", "other"));
        Assert.False(_tracker.IsPoisonous("other", "id"));
    }

    [Fact]
    public void AConnectionCountsOnceForAllThatItTookAlong()
    {
        _tracker.RecordLoss("s", "id", _one);
        _tracker.RecordLoss("s", "id", _one);
        Assert.False(_tracker.IsPoisonous("s", "id"));

        _tracker.RecordLoss("s", "id", new FakePeer("node1")); // the node has restarted
        Assert.True(_tracker.IsPoisonous("s", "id"));
    }

    [Fact]
    public void EachLossIsForgottenAfterTheWindow()
    {
        _tracker.RecordLoss("s", "id", _one);
        _clock.Advance(PoisonRequestTracker.Window / 2);
        _tracker.RecordLoss("s", "id", _two);
        _clock.Advance((PoisonRequestTracker.Window / 2) - TimeSpan.FromMilliseconds(1));
        Assert.True(_tracker.IsPoisonous("s", "id"));

        _clock.Advance(TimeSpan.FromMilliseconds(2));
        Assert.False(_tracker.IsPoisonous("s", "id"));
    }

    [Fact]
    public void TheOldestAreForgottenWhenThereAreTooMany()
    {
        _tracker.RecordLoss("s", "old", _one);
        _tracker.RecordLoss("s", "old", _two);
        for (var i = 0; i < PoisonRequestTracker.MaxLosses - 1; i++)
        {
            Assert.True(_tracker.IsPoisonous("s", "old"));
            _tracker.RecordLoss("s", $"{i}", _one);
        }

        Assert.False(_tracker.IsPoisonous("s", "old"));
    }
}
