using System.Text;
using System.Text.Json.Serialization;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Tests.Keys;

/// <summary>What is written back of a key that another version of its service has stored.</summary>
public sealed class LoadedStateTests
{
    [Fact]
    public void AMemberOfADerivedTypeKeepsItsNewValue() => Assert.Equal(
        """{"$type":"round","radius":2}""",
        Change<Shape>("""{"$type":"round","radius":1}""", state => ((Round)state.Value).Radius = 2));

    [Fact]
    public void PolymorphicState_Changed_KeepsUnknownMembers() => Assert.Equal(
        """{"$type":"round","radius":2,"colour":"red"}""",
        Change<Shape>("""{"$type":"round","colour":"red","radius":1}""", state => ((Round)state.Value).Radius = 2));

    [Fact]
    public void AnotherDerivedTypeDoesNotTakeThemOver()
    {
        const string stored = """{"$type":"round","side":"left","radius":1}""";

        Assert.Throws<IncompatibleStateException>(() => Change<Shape>(stored, state => state.Value = new Square { Side = 3 }));
        Assert.Equal("""{"$type":"square","side":3}""", Change<Shape>(stored, state =>
        {
            state.Clear();
            state.Value = new Square { Side = 3 };
        }));
    }

    [Fact]
    public void UnknownMembersStayWhenAllOthersHaveTheirFirstValues() => Assert.Equal(
        """{"count":0,"note":"x"}""",
        Change<Counted>("""{"count":1,"note":"x"}""", state => state.Value.Count = 0));

    [Fact]
    public void ClearRemovesThemToo() => Assert.Null(Change<Counted>("""{"count":1,"note":"x"}""", state => state.Clear()));

    [Fact]
    public void RemindersAndTheirTimeStay()
    {
        var reminders = """{"x":{"due":"1970-01-01T00:00:00+00:00","method":"go","arguments":{}}}"""u8.ToArray();
        var stored = StoredState.None with { Version = 1, Reminders = reminders, Wake = DateTimeOffset.UnixEpoch };
        var loaded = Load<Counted>(stored);

        var changes = loaded.BeginChanges(null, null!);
        var commit = loaded.Apply(changes).CreateCommit(changes, null);

        Assert.Equal((stored.Reminders, stored.Wake), (commit.Reminders, commit.Wake));
    }

    /// <summary>Returns the state that is stored after a request.</summary>
    private static string? Change<T>(string stored, Action<IState<T>> change)
        where T : class, new()
    {
        return Change(Load<T>(StoredState.None with { Version = 1, State = Encoding.UTF8.GetBytes(stored) }), change).Json;
    }

    private static (string? Json, LoadedState<T> After) Change<T>(LoadedState<T> loaded, Action<IState<T>> change)
        where T : class, new()
    {
        var changes = loaded.BeginChanges(null, null!);
        var request = changes.State.Begin(isReadOnly: false);
        change((IState<T>)request);
        request.Accept();
        return (loaded.CreateCommit(changes, null).State is { } json ? Encoding.UTF8.GetString(json) : null, loaded.Apply(changes));
    }

    private static LoadedState<T> Load<T>(StoredState stored)
        where T : class, new() => LoadedState<T>.Parse(new DurableKey("counter", "a"), new ClaimedKey(1, stored), default, () => true);

    public sealed class Counted
    {
        public int Count { get; set; }
    }

    [JsonDerivedType(typeof(Round), "round")]
    [JsonDerivedType(typeof(Square), "square")]
    public class Shape;

    public sealed class Square : Shape
    {
        public int Side { get; set; }
    }

    public sealed class Round : Shape
    {
        public int Radius { get; set; }
    }
}
