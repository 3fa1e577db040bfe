using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TestKit.Tests.Background;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests;

/// <summary>Two replicas. The one that does not own the key gets the read-only calls.</summary>
public sealed class RowReadTests(ITestOutputHelper output) : ClusterTest(output)
{
    private const string Key = "anna";
    private const string Service = "pads";

    [MeshService(Service)]
    public interface IPad
    {
        Task Write(string text);

        [ReadOnly]
        Task<string> Read();

        [ReadOnly]
        Task<string> ReadSlowly();

        [ReadOnly]
        IAsyncEnumerable<char> Spell();
    }

    [MeshService(Service)]
    public interface INewerPad
    {
        [ReadOnly]
        Task<string> Read(bool inCapitals = false);
    }

    [Fact]
    public async Task Read_ReplicaLacksAParameter_LeavesTheCallToTheOwner()
    {
        await using var cluster = await StartAsync<Pad>();
        var pad = GetOther(cluster).Services.GetRequiredService<IMesh>().Get<INewerPad>(Key);

        Assert.Equal(("", 0), (await pad.Read(), CountActiveKeys(cluster)));
        var error = await Assert.ThrowsAsync<MeshException>(() => pad.Read(inCapitals: true));

        Assert.Equal((Reason.UnknownMethod, 1), (error.Reason, CountActiveKeys(cluster)));
    }

    [Fact]
    public async Task Read_AfterEachChange_ReturnsItFromTheRow()
    {
        await using var cluster = await StartAsync<Pad>();
        var pad = GetPad(cluster);

        Assert.Equal("", await pad.Read());
        Assert.Equal(0, CountActiveKeys(cluster));
        foreach (var text in new[] { "tea", "milk" })
        {
            await pad.Write(text);
            Assert.Equal(text, await pad.Read());
        }

        Assert.Equal("Read 3", DescribeRowReads(cluster));
        Mentions.All(Explain(cluster), "from the key's row");
    }

    [Fact]
    public async Task Read_OnTheOwner_UsesTheActiveKey()
    {
        await using var cluster = await StartAsync<Pad>();
        var owner = cluster.OwnerOf<IPad>(Key);

        await owner.Services.GetRequiredService<IMesh>().Get<IPad>(Key).Read();

        Assert.Equal("", DescribeRowReads(cluster));
        Assert.Null(owner.State.Explain(Service, Key)!.Reads);
    }

    [Fact]
    public async Task Read_ServiceThatSendsMessages_IsAnsweredFromTheRow()
    {
        await using var cluster = await StartAsync<SendingPad>();
        await GetPad(cluster).Write("tea");

        Assert.Equal(("tea", "Read 1"), (await GetPad(cluster).Read(), DescribeRowReads(cluster)));
    }

    [Fact]
    public async Task Read_LargeState_GoesToTheOwnerAndPausesRowReads()
    {
        await using var cluster = await StartAsync<Pad>();
        var (pad, large) = (GetPad(cluster), new string('x', 16_000));
        await pad.Write(large);

        Assert.Equal([large, large], [await pad.Read(), await pad.Read()]);
        Assert.Equal("TooLarge 1", DescribeRowReads(cluster));
        Mentions.All(Explain(cluster), "larger than 4 KiB");

        await pad.Write("tea");
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(11));
        Assert.Equal(("tea", "Read 1, TooLarge 1"), (await pad.Read(), DescribeRowReads(cluster)));
    }

    [Fact]
    public async Task Read_StateDoesNotFitItsType_LeavesTheErrorToTheOwner()
    {
        await using var cluster = await StartAsync<Pad>();
        var (store, key) = (GetOther(cluster).Services.GetRequiredService<StoreConnection>().Store, new DurableKey(Service, Key));
        var claim = await store.ClaimAsync(key, default);
        await store.CommitAsync(new() { Before = new(key, claim.Claim, 0), State = """{"text":1}"""u8.ToArray() }, default);

        await Assert.ThrowsAnyAsync<MeshException>(GetPad(cluster).Read);

        Assert.Equal(("Unreadable 1", 1), (DescribeRowReads(cluster), CountActiveKeys(cluster)));
    }

    [Fact]
    public async Task Read_StateHasARenamedMember_IsRefused()
    {
        await using var cluster = await StartAsync<Pad>();
        var (store, key) = (GetOther(cluster).Services.GetRequiredService<StoreConnection>().Store, new DurableKey(Service, Key));
        var claim = await store.ClaimAsync(key, default);
        await store.CommitAsync(new() { Before = new(key, claim.Claim, 0), State = """{"content":"tea"}"""u8.ToArray() }, default);

        var refusal = await Assert.ThrowsAnyAsync<MeshException>(GetPad(cluster).Read);

        Assert.Equal(("state-unreadable", "Unreadable 1"), (refusal.Code, DescribeRowReads(cluster)));
    }

    [Fact]
    public async Task Stream_ThroughAnotherReplica_StaysWithTheOwner()
    {
        await using var cluster = await StartAsync<Pad>();
        await GetPad(cluster).Write("tea");

        Assert.Equal("tea", string.Concat(await GetPad(cluster).Spell().ToListAsync()));
        Assert.Equal("", DescribeRowReads(cluster));
    }

    [Theory]
    [InlineData("mesh.services.pads.stale-reads = always", "stale-reads")]
    [InlineData("mesh.services.pads.row-reads = off", null)]
    public async Task Read_SettingKeepsTheOwnersPath_ReadsNoRow(string hocon, string? reason)
    {
        await using var cluster = await StartAsync<Pad>(hocon);

        await AssertOwnerAnswersAsync(cluster, reason);
    }

    [Fact]
    public async Task Read_SeedMode_ReadsNoRow()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IPad, Pad>(), nodes: 2);

        await AssertOwnerAnswersAsync(cluster, reason: null);
    }

    [Fact]
    public async Task Read_LiveServiceWithRowReadsOn_ReadsNoRowAndWarns()
    {
        await using var cluster = await StartAsync<LivePad>("mesh.services.pads.row-reads = on");

        await AssertOwnerAnswersAsync(cluster, "live objects");
        Assert.True(IsLogged("row-reads = on for 'pads'", "live objects"));
    }

    [Fact]
    public async Task Read_ServiceWithCollections_ReadsNoRow()
    {
        await using var cluster = await StartAsync<CollectingPad>();

        await AssertOwnerAnswersAsync(cluster, "collections");
    }

    [Fact]
    public async Task Read_ServiceTakesASingleton_ReadsNoRowAndNamesTheSetting()
    {
        await using var cluster = await StartAsync<DependentPad>();

        await AssertOwnerAnswersAsync(cluster, "row-reads = on");
    }

    [Fact]
    public async Task Read_ServiceTakesASingletonWithRowReadsOn_IsAnsweredFromTheRow()
    {
        await using var cluster = await StartAsync<DependentPad>("mesh.services.pads.row-reads = on");

        await GetPad(cluster).Read();

        Assert.Equal("Read 1", DescribeRowReads(cluster));
    }

    [Fact]
    public async Task Read_StateHasAnIgnoredMember_ReadsNoRow()
    {
        await using var cluster = await StartAsync<PadWith<ImmutableList<Cached>>>();

        await AssertOwnerAnswersAsync(cluster, "Cached.Total");
    }

    [Fact]
    public async Task Read_StateIsOrderedByHashCodes_ReadsNoRow()
    {
        await using var cluster = await StartAsync<PadWith<ImmutableHashSet<string>>>();

        await AssertOwnerAnswersAsync(cluster, "in its own order");
    }

    [Fact]
    public async Task Read_StateHasAConverter_ReadsNoRow()
    {
        await using var cluster = await StartAsync<PadWith<Initial?>>();

        await AssertOwnerAnswersAsync(cluster, "converter");
    }

    [Fact]
    public async Task Read_StateIsOrderedByHashCodesWithRowReadsOn_IsAnsweredFromTheRow()
    {
        await using var cluster = await StartAsync<PadWith<ImmutableHashSet<string>>>("mesh.services.pads.row-reads = on");

        await GetPad(cluster).Read();

        Assert.Equal("Read 1", DescribeRowReads(cluster));
    }

    [Fact]
    public async Task Read_StateIsTheSameInEveryProcess_IsAnsweredFromTheRow()
    {
        await using var cluster = await StartAsync<PadWith<Portable>>();

        await GetPad(cluster).Read();

        Assert.Equal("Read 1", DescribeRowReads(cluster));
    }

    [Fact]
    public async Task Read_FilterRefuses_RunsNoMethod()
    {
        await using var cluster = await StartAsync<Pad>(configure: mesh => mesh.AddFilter<RefusingFilter>());

        var exception = await Assert.ThrowsAnyAsync<MeshException>(GetPad(cluster).Read);

        Assert.Equal(("closed", "Read 1"), (exception.Code, DescribeRowReads(cluster)));
    }

    [Fact]
    public async Task Read_QueueIsFull_IsRejectedAsOverloaded()
    {
        await using var cluster = await StartAsync<Pad>("mesh.services.pads.queue-limit = 2");
        var local = GetLocalPad(cluster);
        Task<string>[] running = [local.ReadSlowly(), local.ReadSlowly()];
        await WaitUntilAsync(() => GetOther(cluster).Runtime.Services.FindKeyed(Service)!.Readers == 2);

        var exception = await Assert.ThrowsAnyAsync<MeshException>(GetPad(cluster).Read);

        Mentions.All(exception.Message, "queue-limit");
        await AdvanceUntilAsync(TimeSpan.FromMilliseconds(100), () => running.All(call => call.IsCompleted));
        await Task.WhenAll(running);
    }

    [Fact]
    public async Task Read_ManySlowReadsOfOneKey_LeavePlacesForOtherKeys()
    {
        await using var cluster = await StartAsync<Pad>("mesh.services.pads.queue-limit = 8");
        var running = Enumerable.Range(0, 8).Select(_ => GetPad(cluster).ReadSlowly()).ToArray();
        await WaitUntilAsync(() => cluster.Nodes.Sum(node => node.Runtime.Services.FindKeyed(Service)!.Readers) == 8);

        await GetLocalPad(cluster).Write("tea");

        Mentions.All(Explain(cluster), "queue-limit");
        await AdvanceUntilAsync(TimeSpan.FromMilliseconds(100), () => running.All(call => call.IsCompleted));
        await Task.WhenAll(running);
        Mentions.All(Explain(cluster), "from the key's row");
    }

    private static MeshTestNode GetOther(MeshTestCluster cluster) => cluster.Nodes.Single(node => node != cluster.OwnerOf<IPad>(Key));

    private static IPad GetPad(MeshTestCluster cluster) => GetOther(cluster).Services.GetRequiredService<IMesh>().Get<IPad>(Key);

    /// <summary>Returns a key that belongs to the replica which gets the calls.</summary>
    private static IPad GetLocalPad(MeshTestCluster cluster)
    {
        var node = GetOther(cluster);
        var key = Enumerable.Range(0, 1_000).Select(number => $"pad-{number}").First(key => cluster.OwnerOf<IPad>(key) == node);
        return node.Services.GetRequiredService<IMesh>().Get<IPad>(key);
    }

    private static string Explain(MeshTestCluster cluster) => GetOther(cluster).State.Explain(Service, Key)!.Reads ?? "";

    private static int CountActiveKeys(MeshTestCluster cluster) => cluster.Nodes.Sum(node => node.Runtime.Services.FindKeyed(Service)!.Keys);

    private static string DescribeRowReads(MeshTestCluster cluster) => string.Join(
        ", ",
        cluster.Nodes.SelectMany(node => node.Services.GetRequiredService<StoreHealth>().RowReads.All)
            .Where(entry => entry.Count > 0)
            .Select(entry => $"{entry.Outcome} {entry.Count}"));

    private static async Task AssertOwnerAnswersAsync(MeshTestCluster cluster, string? reason)
    {
        await GetPad(cluster).Write("tea");

        Assert.Equal(("tea", ""), (await GetPad(cluster).Read(), DescribeRowReads(cluster)));
        Assert.True(reason is null ? Explain(cluster) == "" : Mentions.Has(Explain(cluster), reason), Explain(cluster));
    }

    private Task<MeshTestCluster> StartAsync<TPad>(string hocon = "", Action<MeshBuilder>? configure = null)
        where TPad : class, IPad => StartAsync(
        mesh =>
        {
            mesh.UsePostgresCluster("Host=db.invalid;Username=shop").AddService<IPad, TPad>();
            configure?.Invoke(mesh);
        },
        hocon,
        nodes: 2);

    private sealed record Page
    {
        public string Text { get; init; } = "";
    }

    private sealed record Page<T>
    {
        public string Text { get; init; } = "";

        public T? Extra { get; init; }
    }

    private sealed record Cached(int Price)
    {
        [JsonIgnore]
        public int Total { get; init; }
    }

    private sealed record Portable(
        ImmutableHashSet<Guid> Ids, ImmutableSortedSet<string> Names, Dictionary<string, DayOfWeek?> Days, DateTimeOffset? At)
    {
        [JsonIgnore]
        public int Count => Ids.Count;

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public string? Note { get; init; }
    }

    [JsonConverter(typeof(InitialConverter))]
    private readonly record struct Initial(string Name);

    private sealed class InitialConverter : JsonConverter<Initial>
    {
        public override Initial Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Initial value, JsonSerializerOptions options) => writer.WriteStringValue(value.Name[..1]);
    }

    private sealed class PadWith<T>(IState<Page<T>> state) : IPad
    {
        public Task Write(string text) => Task.FromResult(state.Value = new() { Text = text });

        public Task<string> Read() => Task.FromResult(state.Value.Text);

        public Task<string> ReadSlowly() => Read();

        public IAsyncEnumerable<char> Spell() => state.Value.Text.ToAsyncEnumerable();
    }

    private class Pad(IState<Page> state, TimeProvider clock) : IPad
    {
        public virtual Task Write(string text)
        {
            state.Value = new() { Text = text };
            return Task.CompletedTask;
        }

        public Task<string> Read() => Task.FromResult(state.Value.Text);

        public async Task<string> ReadSlowly()
        {
            await Task.Delay(TimeSpan.FromSeconds(1), clock);
            return state.Value.Text;
        }

        public IAsyncEnumerable<char> Spell() => state.Value.Text.ToAsyncEnumerable();
    }

    private sealed class SendingPad(IState<Page> state, TimeProvider clock, IMessages messages) : Pad(state, clock)
    {
        public override Task Write(string text)
        {
            if (text != "copy")
            {
                messages.To<IPad>("archive").Send(pad => pad.Write("copy"));
            }

            return base.Write(text);
        }
    }

    private sealed class LivePad(IState<Page> state, TimeProvider clock, ILocal<ConcurrentQueue<string>> drafts) : Pad(state, clock)
    {
        public override Task Write(string text)
        {
            drafts.Value.Enqueue(text);
            return base.Write(text);
        }
    }

    private sealed class CollectingPad(IState<Page> state, TimeProvider clock, IStateMap<string, int> lengths) : Pad(state, clock)
    {
        public override Task Write(string text)
        {
            lengths.Set(text, text.Length);
            return base.Write(text);
        }
    }

    private sealed class DependentPad(IState<Page> state, TimeProvider clock, JobWork work) : Pad(state, clock)
    {
        public override Task Write(string text)
        {
            work.Started.Enqueue(text);
            return base.Write(text);
        }
    }

    private sealed class RefusingFilter : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => throw MeshException.Refused("closed", "The pad is closed.");
    }
}
