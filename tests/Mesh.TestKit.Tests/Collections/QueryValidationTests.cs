using Mesh.TestKit.Tests.Background;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Collections;

public sealed class QueryValidationTests(ITestOutputHelper output, SharedShelf shelf) : ClusterTest(output), IClassFixture<SharedShelf>
{
    [Theory]
    [InlineData("acme/", "b", "")]
    [InlineData("acme/", "", "acme/a1 acme/b1")]
    [InlineData("acme/", "a", "acme/a1 acme/b1")]
    [InlineData("acme/", "acme/b", "acme/b1")]
    public async Task WithKeyPrefix_CalledTwice_AppliesBothPrefixes(string first, string second, string expected)
    {
        var cluster = await GetWithKeysAsync("acme/a1", "acme/b1", "another/1", "beta/1");

        var query = cluster.Query<IShelf, Item>().WithKeyPrefix(first).WithKeyPrefix(second).Where(item => item.Stock > 0).OrderByKey();

        var keys = await query.Select(item => item.Key).ToListAsync();
        Assert.Equal(expected, string.Join(' ', keys));
        Assert.Equal(keys.Count, await query.CountAsync());
    }

    [Fact]
    public async Task GetPage_TokenOfOtherConditions_IsRefused()
    {
        var cluster = await GetWithKeysAsync("a", "b");
        var all = cluster.Query<IShelf, Item>().OrderByKey();
        var token = (await all.Where(item => item.Stock > 0 && item.Color == Color.Red).GetPageAsync(1)).ContinuationToken;

        MeshQuery<Item>[] others =
        [
            all,
            all.Where(item => item.Stock > 0),
            all.Where(item => item.Stock > 1 && item.Color == Color.Red),
            all.Where(item => item.Stock >= 0 && item.Color == Color.Red),
            all.Where(item => item.Stock > 0 && item.Color == Color.Blue),
        ];
        foreach (var other in others)
        {
            var error = await Assert.ThrowsAsync<MeshException>(() => other.GetPageAsync(1, token).AsTask());
            Assert.Equal("invalid-query", error.Code);
        }

        var reordered = all.Where(item => item.Color == Color.Red).Where(item => item.Stock > 0);
        Assert.Equal("b", Assert.Single((await reordered.GetPageAsync(5, token)).Items).Key);
    }

    [Fact]
    public async Task GetPage_TimeBoundMovesBetweenPages_Continues()
    {
        var cluster = await GetWithKeysAsync("a", "b");
        var all = cluster.Query<IShelf, Item>();
        var token = (await all.Where(item => item.Added < Clock.GetUtcNow()).GetPageAsync(1)).ContinuationToken;

        var page = await all.Where(item => item.Added < Clock.GetUtcNow().AddSeconds(5)).GetPageAsync(1, token);

        Assert.Equal("b", Assert.Single(page.Items).Key);
    }

    [Fact]
    public async Task GetPage_UnrelatedType_IsRefused()
    {
        var cluster = await GetWithKeysAsync("a");

        var error = await Assert.ThrowsAsync<MeshException>(() => cluster.Query<IShelf, Customer>().GetPageAsync().AsTask());

        Assert.Equal("invalid-query", error.Code);
        Mentions.All(error.Message, "'shelf'", "Item", "email");
    }

    [Fact]
    public async Task GetPage_TypeWithSomeMembers_ReadsThemEvenIfNoKeyHasStoredThem()
    {
        var cluster = await GetWithKeysAsync("a");
        await cluster.Database.ClaimAsync([new(new("shelf", "old"), 1)]);
        await cluster.Database.CommitAsync([new() { Before = new(new("shelf", "old"), 1, 0), State = """{"note":"x"}"""u8.ToArray() }]);
        var query = cluster.Query<IShelf, StockView>();

        Assert.Equal(new StockView(1), Assert.Single(await query.WithKeyPrefix("a").ToListAsync()).Value);
        Assert.Equal(new StockView(null), Assert.Single(await query.WithKeyPrefix("old").ToListAsync()).Value);
    }

    private async Task<MeshTestCluster> GetWithKeysAsync(params string[] keys)
    {
        var cluster = await shelf.GetAsync();
        foreach (var key in keys)
        {
            await cluster.Get<IShelf>(key).Put(new() { Stock = 1 });
        }

        return cluster;
    }

    public sealed record Customer(string Email);

    public sealed record StockView(int? Stock);
}
