using Mesh.Telemetry;

namespace Mesh.Tests.Telemetry;

public sealed class RaisedAlarmsTests
{
    private readonly RaisedAlarms _alarms = new("node1");

    [Fact]
    public void Raise_SameKindAndSubject_ReplacesTheText()
    {
        Assert.True(_alarms.Raise("kind", "cart", "first"));
        Assert.False(_alarms.Raise("kind", "cart", "second"));
        Assert.True(_alarms.Raise("kind", "order", "third"));

        Assert.Equal(["second", "third"], _alarms.All.Select(alarm => alarm.Text));
    }

    [Fact]
    public void Observe_AlarmsChange_ReportsEachChangeOnce()
    {
        List<int> counts = [];
        _alarms.Raise("kind", "cart", "text");
        _alarms.Observe(all => counts.Add(all.Length));

        _alarms.Raise("kind", "cart", "text");
        _alarms.Raise("kind", "order", "text");
        Assert.True(_alarms.Clear("kind", "cart"));
        Assert.False(_alarms.Clear("kind", "cart"));

        Assert.Equal([1, 2, 1], counts);
    }
}
