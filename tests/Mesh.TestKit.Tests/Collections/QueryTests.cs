using System.Linq.Expressions;
using System.Text;
using Mesh.Storage;
using Mesh.TestKit.Tests.Background;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Collections;

public sealed class QueryTests(ITestOutputHelper output, SharedShelf shelf) : ClusterTest(output), IClassFixture<SharedShelf>
{
    public static TheoryData<Expression<Func<Item, bool>>> Unanswerable =>
    [
        item => item.Stock == 1 || item.Stock == 2,
        item => "tea, mug".Contains(item.Name!),
        item => item.Stock > item.Price,
        item => item.Name!.Contains('a'),
        item => item.Name!.Length == 3,
        item => (int)item.Price == 3,
        item => item.Name!.StartsWith("a", StringComparison.OrdinalIgnoreCase),
    ];

    [Theory]
    [MemberData(nameof(Unanswerable), DisableDiscoveryEnumeration = true)]
    public void AnExpressionThatNoIndexCanAnswerIsRefusedBeforeItIsSent(Expression<Func<Item, bool>> predicate)
    {
        var translator = new QueryTranslator(predicate.Parameters[0], ContractJson.Options);

        Mentions.All(Assert.Throws<ArgumentException>(() => translator.Translate(predicate.Body)).Message, "item.", "[Indexed]");
    }

    [Fact]
    public async Task AQueryClaimsNoKey()
    {
        var cluster = await shelf.GetAsync();
        await WriteAsAnotherBuildAsync(cluster, "a", """{"stock":1}""");

        Assert.Equal(["a"], await KeysAsync(cluster.Query<IShelf, Item>().Where(item => item.Stock == 1)));

        Assert.Equal(1, cluster.Database.Tables.Read(new("shelf", "a"))!.Claim);
        Assert.Single(cluster.Database.Tables.AllRows);
    }

    [Fact]
    public async Task InvalidQueriesAreRefusedWithTheirRemedy()
    {
        var cluster = await shelf.GetAsync();
        var query = cluster.Query<IShelf, Item>();
        await cluster.Get<IShelf>("a").Put(new());
        await cluster.Get<IShelf>("b").Put(new());
        var token = (await query.GetPageAsync(1)).ContinuationToken;

        await AssertRefusedAsync(query.Where(item => item.Note == "").GetPageAsync(), "not-indexed", "'note'", "[Indexed]", "price");
        await AssertRefusedAsync(query.OrderBy(item => item.Color).GetPageAsync(), "invalid-query", "'color'", "enum");
        await AssertRefusedAsync(query.GetPageAsync(1_001), "invalid-query", "1001", "1000");
        await AssertRefusedAsync(query.GetPageAsync(continuationToken: "%%%"), "invalid-query", "token");
        await AssertRefusedAsync(query.OrderBy(item => item.Price).GetPageAsync(1, token), "invalid-query", "another query");
        await AssertRefusedAsync(query.WithKeyPrefix("\0").GetPageAsync(), "invalid-query", "prefix");
    }

    [Fact]
    public async Task AnIndexOnManyExistingKeysIsRefusedUntilItIsBuilt()
    {
        var cluster = await shelf.GetAsync();
        var query = cluster.Query<IShelf, Item>().Where(item => item.Stock >= 0);
        Assert.Equal(0, await query.CountAsync());
        await Task.WhenAll(Enumerable.Range(0, 6_000).Select(number => WriteAsAnotherBuildAsync(cluster, $"k{number}", """{"stock":1}""")));

        await AssertRefusedAsync(query.GetPageAsync(), "index-not-ready", "'stock'", "pbm state indexes");
        await WaitUntilAsync(() => cluster.Database.Tables.Indexes.All(index => index.Status.IsComplete));

        Assert.Equal(6_000, await query.CountAsync());
        Assert.Equal(6_000, (await KeysAsync(query)).Distinct().Count());
    }

    [Fact]
    public async Task AnUnreadableKeyIsLoggedAndBlocksQueriesUntilItIsCleared()
    {
        await using var cluster = await StartAsync();
        var query = cluster.Query<IShelf, Item>().Where(item => item.Stock == 1);
        await WriteAsAnotherBuildAsync(cluster, "broken", """{"stock":"many"}""");

        await AssertRefusedAsync(query.GetPageAsync(), "index-not-ready", "'stock'");
        Assert.True(IsLogged("Failed to index", "broken"));
        await cluster.Get<IShelf>("broken").Put(null);

        Assert.Empty(await KeysAsync(query));
    }

    [Fact]
    [Fast]
    public async Task LongStringsAreFoundByEqualityAndByPrefix()
    {
        var cluster = await shelf.GetAsync();
        var (query, start) = (cluster.Query<IShelf, Item>(), new string('ä', 5_000));
        await cluster.Get<IShelf>("a").Put(new() { Name = start + "a" });
        await cluster.Get<IShelf>("b").Put(new() { Name = start + "b" });

        Assert.Equal(["b"], await KeysAsync(query.Where(item => item.Name == start + "b")));
        Assert.Equal(2, await query.Where(item => item.Name!.StartsWith('ä')).CountAsync());
        await AssertRefusedAsync(query.Where(item => item.Name!.StartsWith(start, StringComparison.Ordinal)).GetPageAsync(), "invalid-query", "512");
    }

    [Fact]
    public async Task APageOfLargeStatesEndsEarlyAndContinues()
    {
        var cluster = await shelf.GetAsync();
        foreach (var key in "abcde")
        {
            await cluster.Get<IShelf>($"{key}").Put(new() { Note = new('x', 200_000) });
        }

        Assert.Equal(2, (await cluster.Query<IShelf, Item>().GetPageAsync()).Items.Count);
        Assert.Equal(["a", "b", "c", "d", "e"], await KeysAsync(cluster.Query<IShelf, Item>()));
    }

    [Fact]
    public async Task FiltersSeeTheKeyPrefixAndTheContextOfAQuery()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IShelf, ShelfService>().AddContext<Tenant>().AddFilter<TenantFilter>());
        var acme = cluster.WithContext(new Tenant("acme"));
        await acme.Get<IShelf>("acme/a").Put(new());

        Assert.Equal(["acme/a"], await KeysAsync(acme.Query<IShelf, Item>().WithKeyPrefix("acme/")));
        await AssertRefusedAsync(acme.Query<IShelf, Item>().GetPageAsync(), "forbidden", "Query");
    }

    [Fact]
    public async Task StateInMemoryCannotBeQueriedAndItsIndexesAreReported()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<ILabel, LabelService<Item>>(), "mesh.services.label.state = memory");

        await AssertRefusedAsync(cluster.Query<ILabel, Item>().GetPageAsync(), "not-queryable", "label", "store");
        Assert.True(IsLogged("no effect", "[Indexed]", "label"));
    }

    [Fact]
    public async Task MembersThatCannotBeIndexedAreReportedAtStartup()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(() => StartAsync(mesh => mesh.AddService<ILabel, LabelService<Unindexable>>()));

        Mentions.Each(error.Faults, ["Unindexable.Hidden", "public"], ["Unindexable.Tags", "computed property"]);
    }

    private static ValueTask<List<string>> KeysAsync(MeshQuery<Item> query) => query.Select(item => item.Key).ToListAsync();

    private static async Task AssertRefusedAsync(ValueTask<MeshQueryPage<Item>> page, string code, params string[] parts)
    {
        var error = await Assert.ThrowsAsync<MeshException>(page.AsTask);
        Assert.Equal(code, error.Code);
        Mentions.All(error.Message, parts);
    }

    private static async Task WriteAsAnotherBuildAsync(MeshTestCluster cluster, string name, string state)
    {
        var key = new DurableKey("shelf", name);
        await cluster.Database.ClaimAsync([new(key, 1)]);
        await cluster.Database.CommitAsync([new() { Before = new(key, 1, 0), State = Encoding.UTF8.GetBytes(state) }]);
    }

    private Task<MeshTestCluster> StartAsync() => StartAsync(mesh => mesh.AddService<IShelf, ShelfService>());

    [MeshService("label")]
    public interface ILabel
    {
        ValueTask Clear();
    }

    public sealed record Tenant(string Id);

    public sealed record Unindexable
    {
        [Indexed]
        public IReadOnlyList<string> Tags { get; init; } = [];

        [Indexed]
        internal int Hidden => Tags.Count;
    }

    private sealed class LabelService<T>(IState<T> state) : ILabel
        where T : class, new()
    {
        public ValueTask Clear()
        {
            state.Clear();
            return default;
        }
    }

    private sealed class TenantFilter(IMeshContext<Tenant> tenant) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) =>
            call.Key.StartsWith($"{tenant.Value.Id}/", StringComparison.Ordinal) ? next(call) : throw MeshException.Forbidden($"{call.Kind} is not allowed.");
    }
}
