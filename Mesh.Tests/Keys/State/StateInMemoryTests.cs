using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Tests.Keys;

/// <summary>A key's state, whatever its requests do to the objects that they get.</summary>
public sealed class StateInMemoryTests
{
    [Fact]
    public void OnlyWhatIsCommittedIsKept()
    {
        var key = new StateInMemory<Immutable>();
        Change<Immutable>(key, state => state.Value = state.Value with { Names = ["a"] });
        var failed = Begin<Immutable>(key, isReadOnly: false);
        failed.Value = new Immutable { Names = ["b"] };
        ((RequestState)failed).End();

        Assert.Equal(["a"], Begin<Immutable>(key, isReadOnly: true).Value.Names);
    }

    [Fact]
    public void AnObjectThatARequestChangedIsSeenByOthersOnlyOnceItHasSucceeded()
    {
        var key = new StateInMemory<Mutable>();
        Change<Mutable>(key, state => state.Value.Names.Add("a"));
        var running = Begin<Mutable>(key, isReadOnly: false);
        running.Value.Names.Add("b");

        Assert.Equal(["a"], Begin<Mutable>(key, isReadOnly: true).Value.Names);
        ((RequestState)running).Accept();
        Assert.Equal(["a", "b"], Begin<Mutable>(key, isReadOnly: true).Value.Names);
    }

    [Fact]
    public void AReaderThatChangesSomethingFails()
    {
        var key = new StateInMemory<Mutable>();
        Change<Mutable>(key, state => state.Value.Names.Add("a"));
        var reader = Begin<Mutable>(key, isReadOnly: true);
        reader.Value.Names.Add("b");

        Assert.Throws<InvalidOperationException>(((RequestState)reader).Accept);
        Assert.Throws<InvalidOperationException>(() => reader.Value = new Mutable());
        Assert.Throws<InvalidOperationException>(reader.Clear);
        Assert.Equal(["a"], Begin<Mutable>(key, isReadOnly: true).Value.Names);
    }

    [Fact]
    public void AReaderMayLookAtEverything()
    {
        var key = new StateInMemory<Restless>();
        Read();
        Change<Restless>(key, state =>
        {
            state.Value.Names.UnionWith(["a", "b", "c", "d"]);
            state.Value.Names.Remove("b");
            state.Value.Names.Add("e");
            Enumerable.Range(0, 100).ToList().ForEach(i => state.Value.Counts[$"{i}"] = i);
        });
        Read();

        void Read()
        {
            var reader = Begin<Restless>(key, isReadOnly: true);
            Assert.True(reader.Value.Looks < reader.Value.Looks);
            ((RequestState)reader).Accept();
        }
    }

    [Fact]
    public void ARequestThatOnlyLookedLeavesNothingInMemory()
    {
        var (mutable, immutable) = (new StateInMemory<Mutable>(), new StateInMemory<Immutable>());
        Change<Mutable>(mutable, state => Assert.Empty(state.Value.Names));
        Change<Immutable>(immutable, state => Assert.Empty(state.Value.Names));

        Assert.True(mutable.IsEmpty);
        Assert.True(immutable.IsEmpty);
    }

    [Fact]
    public void Request_ThatOnlyReadsAVaryingDefault_LeavesNothingInMemory()
    {
        var key = new StateInMemory<Numbered>();
        Change<Numbered>(key, state => Assert.NotEqual(Guid.Empty, state.Value.Number));
        Assert.True(key.IsEmpty);

        Change<Numbered>(key, state => state.Value.Name = "a");
        Assert.Equal("a", Begin<Numbered>(key, isReadOnly: true).Value.Name);
        Change<Numbered>(key, state =>
        {
            state.Clear();
            Assert.Null(state.Value.Name);
        });
        Assert.True(key.IsEmpty);
    }

    [Fact]
    public void AssignedStateIsKeptAlsoIfItEqualsANewOne()
    {
        var key = new StateInMemory<Mutable>();
        Change<Mutable>(key, state => state.Value = new());

        Assert.False(key.IsEmpty); // the next new one may have other defaults, such as the date
    }

    [Fact]
    public void ClearedStateIsNewAndLeavesNothingInMemory()
    {
        var key = new StateInMemory<Immutable>();
        Change<Immutable>(key, state => state.Value = new Immutable { Names = ["a"] });
        Assert.False(key.IsEmpty);
        Change<Immutable>(key, state =>
        {
            state.Clear();
            Assert.Empty(state.Value.Names);
        });

        Assert.True(key.IsEmpty);
    }

    [Fact]
    public void StateEndsWithItsRequest()
    {
        var state = Begin<Immutable>(new StateInMemory<Immutable>(), isReadOnly: false);
        ((RequestState)state).End();

        Assert.Throws<InvalidOperationException>(() => state.Value);
        Assert.Throws<InvalidOperationException>(() => state.Value = new Immutable());
    }

    [Theory]
    [InlineData(typeof(Immutable), true)]
    [InlineData(typeof(Chain), true)]
    [InlineData(typeof(Mutable), false)]
    [InlineData(typeof(HoldsList), false)]
    [InlineData(typeof(HoldsInterface), false)]
    [InlineData(typeof(HoldsOpen), false)]
    [InlineData(typeof(ImmutableArray<int[]>), false)]
    public void OnlyWhatNothingCanChangeIsShared(Type type, bool isImmutable) => Assert.Equal(isImmutable, Immutability.Of(type));

    private static void Change<T>(KeyState key, Action<IState<T>> change)
        where T : class, new()
    {
        var state = Begin<T>(key, isReadOnly: false);
        change(state);
        ((RequestState)state).Accept();
        ((RequestState)state).End();
    }

    private static IState<T> Begin<T>(KeyState key, bool isReadOnly)
        where T : class, new() => (IState<T>)key.Begin(isReadOnly);

    public sealed record Immutable
    {
        public ImmutableList<string> Names { get; init; } = [];
    }

    public sealed record Chain(string Name, Chain? Next, ImmutableDictionary<Guid, DateTimeOffset?> Times);

    public sealed class Mutable
    {
        public List<string> Names { get; set; } = [];
    }

    /// <summary>It has another JSON each time that it is written.</summary>
    public sealed class Restless
    {
        private static int _looks;

        [SuppressMessage("Performance", "CA1822", Justification = "Serializers read members of instances")]
        public int Looks => ++_looks;

        public Guid Number { get; set; } = Guid.NewGuid();

        public HashSet<string> Names { get; set; } = [];

        public System.Collections.Concurrent.ConcurrentDictionary<string, int> Counts { get; set; } = new();
    }

    public sealed class Numbered
    {
        public Guid Number { get; set; } = Guid.NewGuid();

        public string? Name { get; set; }
    }

    /// <summary>Its value may be of a type that can change.</summary>
    public sealed record HoldsOpen(Open Value);

    public record Open(string Name);

    public sealed record HoldsList(List<string> Names);

    public sealed record HoldsInterface(IReadOnlyList<string> Names);
}
