using Mesh.TestKit.Tests.Background;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Collections;

public sealed class CollectionTests(ITestOutputHelper output) : ClusterTest(output)
{
    private readonly Pauses _pauses = new();

    [MeshService("room")]
    public interface IRoom
    {
        ValueTask Say(int lines, int length = 1);

        ValueTask Forward(string other, int messages);

        /// <summary>Adds a line with the number of lines that the request sees.</summary>
        ValueTask SayCount();

        ValueTask Keep();

        ValueTask Close();

        /// <summary>Returns the count in the state and the count of the collection. Every attempt pauses between the two.</summary>
        [ReadOnly]
        ValueTask<long[]> Counts();

        [ReadOnly]
        ValueTask SayQuietly();

        [ReadOnly]
        IAsyncEnumerable<string> Lines();
    }

    [Fact]
    public async Task EntriesSurviveTheLossOfTheirNode()
    {
        await using var cluster = await StartAsync(nodes: 2);
        await cluster.Get<IRoom>("a").Say(2_500);

        await cluster.KillOwnerOf<IRoom>("a");

        Assert.Equal(2_500, await cluster.Get<IRoom>("a").Lines().CountAsync());
    }

    [Fact]
    public async Task MessagesThatShareACommitSeeEachOthersEntries()
    {
        await using var cluster = await StartAsync();

        await cluster.Get<IRoom>("a").Forward("b", messages: 4);
        await cluster.Settle();

        Assert.Equal(["0", "1", "2", "3"], await cluster.Get<IRoom>("b").Lines().ToListAsync());
    }

    [Fact]
    public async Task AReaderThatACommitOvertakesRunsAgainWhileTheNextCommitWaits()
    {
        await using var cluster = await StartAsync();
        var room = cluster.Get<IRoom>("a");
        var changes = new List<Task>();
        _pauses.Next = () =>
        {
            changes.Add(room.Say(1).AsTask());
            return Task.WhenAny(changes[^1].WaitAsync(TimeSpan.FromMilliseconds(changes.Count == 1 ? Timeout.Infinite : 200)));
        };

        var counts = await room.Counts();
        await Task.WhenAll(changes);

        Assert.Equal([1, 1], counts);
        Assert.Equal(2, changes.Count);
    }

    [Fact]
    public async Task AReaderThatWaitsForChangesOfItsOwnKeyFailsInsteadOfBlockingThem()
    {
        await using var cluster = await StartAsync();
        var room = cluster.Get<IRoom>("a", new() { Deadline = TimeSpan.FromSeconds(30) });
        _pauses.Next = () =>
        {
            var change = room.Say(1).AsTask();
            return AdvanceUntilAsync(TimeSpan.FromMilliseconds(100), () => change.IsCompletedSuccessfully);
        };

        var error = await Assert.ThrowsAsync<MeshException>(() => room.Counts().AsTask());

        Mentions.All(error.Message, "room/a", "4 attempts", "[ReadOnly]");
    }

    [Fact]
    public async Task AStreamContinuesWithTheEntriesOfLaterCommits()
    {
        await using var cluster = await StartAsync();
        var room = cluster.Get<IRoom>("a");
        await room.Say(5_000);

        await using var lines = room.Lines().GetAsyncEnumerator();
        Assert.True(await lines.MoveNextAsync());
        await room.Say(10);
        var count = 1;
        while (await lines.MoveNextAsync())
        {
            count++;
        }

        Assert.Equal(5_010, count);
    }

    [Theory]
    [InlineData(1, 262_143, "entry-too-large", "262145", "262144")]
    [InlineData(10_001, 1, "too-many-writes", "10001", "10000")]
    [InlineData(17, 250_000, "too-many-writes", "17", "4194304")]
    public async Task AWriteBeyondALimitIsRefusedAndStoresNothing(int lines, int length, string code, string actual, string limit)
    {
        await using var cluster = await StartAsync();

        var error = await Assert.ThrowsAsync<MeshException>(() => cluster.Get<IRoom>("a").Say(lines, length).AsTask());

        Assert.Equal(code, error.Code);
        Mentions.All(error.Message, actual, limit);
        Assert.Equal(new long[2], await cluster.Get<IRoom>("a").Counts());
    }

    [Fact]
    public async Task AReadOnlyMethodCannotChangeACollection()
    {
        await using var cluster = await StartAsync();

        var error = await Assert.ThrowsAsync<MeshException>(() => cluster.Get<IRoom>("a").SayQuietly().AsTask());

        Mentions.All(error.Message, "collection", "[ReadOnly]");
    }

    [Fact]
    [Fast]
    public async Task DeletingAKeyDeletesItsEntries()
    {
        await using var cluster = await StartAsync();
        await cluster.Get<IRoom>("a").Say(3);

        await cluster.Get<IRoom>("a").Close();

        Assert.Equal(new long[2], await cluster.Get<IRoom>("a").Counts());
    }

    [Fact]
    public async Task AKeyWithOnlyEntriesExpires()
    {
        await using var cluster = await StartAsync(hocon: "mesh.services.room.expire-after = 1h");
        await cluster.Get<IRoom>("a").Keep();
        Assert.Single(cluster.Database.Tables.Collections.List(new("room", "a")));

        await AdvanceUntilAsync(TimeSpan.FromMinutes(10), () => cluster.Database.Tables.Collections.List(new("room", "a")).Count == 0);
    }

    [Fact]
    public async Task InvalidCollectionsAreReportedTogetherAtStartup()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(mesh => mesh.AddService<IBroken, BrokenService>()));

        Mentions.Each(error.Faults, ["Bad Name", "invalid"], ["'default'", "Double", "Guid"], ["'default'", "[MeshCollection"]);
    }

    [Fact]
    public async Task ACollectionNeedsAStore()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(hocon: "mesh.state.store = memory"));

        Mentions.All(error.Message, "IStateMap", "store");
    }

    [Fact]
    public async Task TheFakeOrdersAndCopiesAsANodeDoes()
    {
        var map = new FakeStateMap<DateTimeOffset, List<int>>();
        var (noon, value) = (new DateTimeOffset(2027, 1, 2, 12, 0, 0, TimeSpan.Zero), new List<int> { 1 });

        map.Set(noon, value);
        value.Add(2);
        map.Set(new(2027, 1, 2, 13, 0, 0, TimeSpan.FromHours(2)), value);

        Assert.Equal([(noon.AddHours(-1), 2), (noon, 1)], map.Items.Select(item => (item.Key, item.Value.Count)));
        Assert.Equal([[1]], await map.Values(KeyRange.From(noon)).ToListAsync());
    }

    [Theory]
    [InlineData("a\0", 1)]
    [InlineData("ä", 257)]
    public void AKeyThatNoStoreAcceptsIsRefused(string text, int times) => Assert.Equal(
        "invalid-entry-key", Assert.Throws<MeshException>(() => new FakeStateMap<string, int>().Set(string.Concat(Enumerable.Repeat(text, times)), 1)).Code);

    private Task<MeshTestCluster> StartAsync(int nodes = 1, string hocon = "") => MeshTestCluster.StartAsync(
        nodes,
        Clock,
        mesh => mesh.AddService<IRoom, RoomService>(),
        new() { Hocon = hocon, Services = services => services.AddSingleton(_pauses).AddScoped<LineCounter>() });

    [MeshService("broken")]
    public interface IBroken
    {
        ValueTask<int> Use();
    }

    public sealed record Room
    {
        public long Count { get; init; }
    }

    private sealed class Pauses
    {
        public Func<Task> Next { get; set; } = () => Task.CompletedTask;
    }

    /// <summary>Gets the collection from the container.</summary>
    private sealed class LineCounter(IStateMap<long, string> lines)
    {
        public ValueTask<long> CountAsync() => lines.CountAsync();
    }

    private sealed class RoomService(IState<Room> state, IStateMap<long, string> lines, IMessages messages, LineCounter counter, Pauses pauses) : IRoom
    {
        public ValueTask Say(int count, int length)
        {
            for (var line = 0; line < count; line++)
            {
                Add(new('x', length));
            }

            return default;
        }

        public ValueTask Forward(string other, int count)
        {
            for (var message = 0; message < count; message++)
            {
                messages.To<IRoom>(other).Send(room => room.SayCount());
            }

            return default;
        }

        public async ValueTask SayCount() => Add($"{await counter.CountAsync()}");

        public ValueTask Keep() => SayQuietly();

        public ValueTask Close()
        {
            state.DeleteKey();
            return default;
        }

        public async ValueTask<long[]> Counts()
        {
            var stated = state.Value.Count;
            await pauses.Next();
            try
            {
                return [stated, await lines.CountAsync()];
            }
            catch (MeshException)
            {
                return [stated, -1]; // no caller may see this
            }
        }

        public ValueTask SayQuietly()
        {
            lines.Set(0, "");
            return default;
        }

        public IAsyncEnumerable<string> Lines() => lines.Values();

        private void Add(string line)
        {
            state.Value = new() { Count = state.Value.Count + 1 };
            lines.Set(state.Value.Count, line);
        }
    }

    private sealed class BrokenService([MeshCollection("Bad Name")] IStateMap<int, int> named, IStateMap<double, int> first, IStateMap<int, int> second) : IBroken
    {
        public ValueTask<int> Use() => new(HashCode.Combine(named, first, second));
    }
}
