using System.Collections.Frozen;
using Akka.Actor;
using Mesh.Upstreams;

namespace Mesh.Tests.Upstreams;

public sealed class PendingChangesTests
{
    [Theory]
    [InlineData("http://b:80", false, true)]
    [InlineData("http://b:80", true, false)]
    [InlineData("http://a:80", false, false)] // a heartbeat
    public void AnIdThatIsBeingRegisteredIsTaken(string address, bool replaces, bool isTaken)
    {
        var changes = new PendingChanges();
        var first = changes.Begin(ActorRefs.Nobody, [Registration("http://a:80", replaces: false)]);

        Assert.Equal(isTaken, changes.IsTaken([Registration(address, replaces)], UpstreamView.Empty));

        changes.Confirm(first);
        changes.AnswerConfirmed();
        Assert.False(changes.IsTaken([Registration(address, replaces)], UpstreamView.Empty)); // from now on the view says so

        // The gateway may have checked the second one against the view before.
        var placed = new PlacedInstance(((InstanceEntry)first.Changes[0].Entry!).Instance, UpstreamSource.Api);
        var files = new UpstreamState(Definition: null!, Settings: null!, UpstreamSource.Api, [placed]);
        var view = new UpstreamView(1, new Dictionary<string, UpstreamState> { ["files"] = files }.ToFrozenDictionary(), []);
        Assert.Equal(isTaken, changes.IsTaken([Registration(address, replaces)], view));
    }

    [Fact]
    public void SeveralChangesAreConfirmedWithTheLastAndAnsweredWithTheWorst()
    {
        var change = new PendingChanges().Begin(ActorRefs.Nobody, [Registration("http://a:80"), Registration("http://b:80")]);

        Assert.False(change.Take(ChangeResult.Local));
        Assert.True(change.Take(ChangeResult.Agreed));
        Assert.Equal(ChangeResult.Local, change.Result);
    }

    private static UpstreamChange Registration(string address, bool replaces = false) =>
        new("files/a", new InstanceEntry(new("files", "a", new Uri(address), 1, string.Empty), 0)) { Replaces = replaces };
}
