using System.Collections.Immutable;
using System.Linq.Expressions;
using Mesh.TestKit.Tests.Background;
using Mesh.Tests.Support;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Collections;

/// <summary>Compares collections and queries with a simple model. Every store gets the same operations, and must give the same results.</summary>
public sealed class ModelTests(ITestOutputHelper output, PostgresServer postgres) : ClusterTest(output), IClassFixture<PostgresServer>
{
    /// <summary>U+FFFD follows the surrogates in UTF-16, but precedes U+1D11E by code point.</summary>
    private static readonly string[] Fragments = ["a", "A", "%", "_", "'", "\"", "\\", " ", "ä", "\uFFFD", "𝄞", "\U0010FFFF", "\uD7FF", "\u0001"];
    private static readonly long[] Numbers = [long.MinValue, long.MinValue + 1, -257, -256, -10, -9, -1, 0, 1, 9, 10, 255, 256, long.MaxValue];
    private static readonly decimal[] Prices = [decimal.MinValue, -256.5m, -1m, -1e-28m, 0m, 0.10m, 0.1m, 0.25m, 1m, 1.5m, 256m, decimal.MaxValue];
    private static readonly double[] Weights = [double.MinValue, -2.5, -double.Epsilon, -0.0, 0.0, 1e-300, 0.1, 3, double.MaxValue];

    private readonly Random _random = new(int.TryParse(Environment.GetEnvironmentVariable("MESH_PROPERTY_SEED"), out var seed) ? seed : 58);

    [Fact]
    public Task MemoryAgreesWithTheModel() => CheckAsync("");

    [Fact]
    public async Task SqliteAgreesWithTheModel()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-model-");
        await CheckAsync($"mesh.state.directory = \"\"\"{directory.FullName}\"\"\"");
        directory.Delete(recursive: true);
    }

    [PostgresFact]
    public Task PostgresAgreesWithTheModel() => CheckAsync($"mesh.state.postgres = \"\"\"{postgres.ConnectionTo("public")}\"\"\"");

    private async Task CheckAsync(string hocon)
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IShelf, ShelfService>(), hocon);
        await CheckCollectionsAsync(cluster);
        await CheckQueriesAsync(cluster);
    }

    private async Task CheckCollectionsAsync(MeshTestCluster cluster)
    {
        var models = new Dictionary<string, ShelfModel> { ["a%"] = ShelfModel.Empty, ["a'ä"] = ShelfModel.Empty };
        for (var request = 0; request < 150; request++)
        {
            var key = Pick([.. models.Keys]);
            var shelf = cluster.Get<IShelf>(key);
            ImmutableArray<ShelfStep> steps = [.. Enumerable.Range(0, _random.Next(1, 20)).Select(_ => NextStep())];
            switch (_random.Next(40))
            {
                case 0:
                    await shelf.Put(null);
                    models[key] = ShelfModel.Empty;
                    break;
                case < 5:
                    await Assert.ThrowsAsync<MeshException>(() => shelf.Run(steps, fails: true).AsTask());
                    break;
                case < 12:
                    steps = steps.RemoveAll(step => step.Operation <= ShelfOperation.Clear);
                    Assert.Equal(models[key].Run(steps).Results, await shelf.Read(steps));
                    break;
                default:
                    (models[key], var expected) = models[key].Run(steps);
                    Assert.Equal(expected, await shelf.Run(steps));
                    break;
            }
        }
    }

    private async Task CheckQueriesAsync(MeshTestCluster cluster)
    {
        var model = new SortedDictionary<string, Item>(ShelfModel.Utf8Order);
        for (var round = 0; round < 120; round++)
        {
            for (var change = 0; change < (round == 0 ? 80 : 2); change++)
            {
                var (key, item) = (Pick(Fragments) + NextText(), _random.Next(8) == 0 ? null : NextItem());
                key = round > 0 && _random.Next(2) == 0 ? Pick([.. model.Keys]) : key;
                await cluster.Get<IShelf>(key).Put(item);
                model.Remove(key);
                if (item is not null)
                {
                    model.Add(key, item);
                }
            }

            await CheckQueryAsync(cluster.Query<IShelf, Item>(), model);
        }
    }

    private async Task CheckQueryAsync(MeshQuery<Item> query, IEnumerable<KeyValuePair<string, Item>> expected)
    {
        var prefix = _random.Next(3) == 0 ? Pick(Fragments) : "";
        (query, expected) = (query.WithKeyPrefix(prefix), expected.Where(one => one.Key.StartsWith(prefix, StringComparison.Ordinal)));
        for (var count = _random.Next(3); count > 0; count--)
        {
            var (condition, inModel) = NextCondition();
            (query, expected) = (query.Where(condition), expected.Where(one => inModel(one.Value)));
        }

        var isDescending = _random.Next(2) == 0;
        (query, expected) = _random.Next(6) switch
        {
            0 => Order(item => item.Name, ShelfModel.Utf8Order),
            1 => Order(item => item.Stock),
            2 => Order(item => item.Price),
            3 => Order(item => item.Weight),
            4 => Order(item => item.Added),
            _ => (query.OrderByKey(isDescending), expected),
        };

        var found = new List<KeyValuePair<string, Item>>();
        string? token = null;
        do
        {
            (var items, token) = await query.GetPageAsync(_random.Next(1, 40), token);
            found.AddRange(items);
        }
        while (token is not null);

        Assert.Equal(isDescending ? expected.Reverse() : expected, found);
        Assert.Equal(found.Count, await query.CountAsync());

        (MeshQuery<Item>, IEnumerable<KeyValuePair<string, Item>>) Order<T>(Expression<Func<Item, T>> member, IComparer<T>? comparer = null)
        {
            var get = member.Compile();
            return (isDescending ? query.OrderByDescending(member) : query.OrderBy(member), expected.OrderBy(one => get(one.Value), comparer));
        }
    }

    private (Expression<Func<Item, bool>> Condition, Func<Item, bool> InModel) NextCondition()
    {
        var (other, text) = (NextItem(), Pick(Fragments));
        return Pick<(Expression<Func<Item, bool>>, Func<Item, bool>)>(
        [
            Same(item => item.Name == other.Name),
            Same(item => item.Name != null),
            Same(item => item.Color == other.Color),
            Same(item => item.Stock == other.Stock),
            Same(item => item.Stock < other.Stock),
            Same(item => 2.5m <= item.Stock),
            Same(item => !item.Stock.HasValue),
            Same(item => item.Price > other.Price),
            Same(item => item.Price == other.Price),
            Same(item => item.Price <= other.Price && item.Weight >= other.Weight),
            Same(item => item.Weight == other.Weight),
            Same(item => other.Added.AddHours(1) > item.Added),
            Same(item => item.IsSoldOut),
            Same(item => !item.IsSoldOut),
            (item => item.Name!.StartsWith(text, StringComparison.Ordinal), item => item.Name?.StartsWith(text, StringComparison.Ordinal) == true),
            (item => string.CompareOrdinal(item.Name, text) > 0, item => item.Name is not null && ShelfModel.Utf8Order.Compare(item.Name, text) > 0),
        ]);

        static (Expression<Func<Item, bool>>, Func<Item, bool>) Same(Expression<Func<Item, bool>> condition) => (condition, condition.Compile());
    }

    private ShelfStep NextStep() => new(
        _random.Next(100) switch
        {
            0 => ShelfOperation.Clear,
            < 45 => ShelfOperation.Set,
            < 60 => ShelfOperation.Remove,
            _ => (ShelfOperation)_random.Next((int)ShelfOperation.Get, (int)ShelfOperation.Prefix + 1),
        },
        NextText(),
        NextText(),
        Pick(Numbers),
        Pick(Numbers),
        IsDescending: _random.Next(2) == 0,
        Limit: _random.Next(2) == 0 ? _random.Next(4) : null);

    private Item NextItem() => new()
    {
        Name = _random.Next(6) == 0 ? null : NextText() + (_random.Next(10) == 0 ? "\0" : ""),
        Color = (Color)_random.Next(3),
        Stock = _random.Next(5) == 0 ? null : (int)Math.Clamp(Pick(Numbers), int.MinValue, int.MaxValue),
        Price = Pick(Prices),
        Weight = Pick(Weights),
        Added = new DateTimeOffset(2027, 1, 2, _random.Next(24), 0, 0, TimeSpan.FromHours(_random.Next(-12, 13))),
    };

    private string NextText() => string.Concat(Enumerable.Range(0, _random.Next(3)).Select(_ => Pick(Fragments)));

    private T Pick<T>(T[] values) => values[_random.Next(values.Length)];
}
