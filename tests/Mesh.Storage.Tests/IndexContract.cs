using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>The indexes of every database. The state of a key is a number from 0 to 254, and is its own index value.</summary>
public abstract class IndexContract : StoreTest
{
    private protected static readonly IndexDefinition Number = new("number", "byte");
    private protected static readonly DateTimeOffset Noon = new(2027, 1, 2, 12, 0, 0, TimeSpan.Zero);

    private static readonly IndexDefinition Remainder = new("remainder", "byte");

    private protected IndexContract(TestDatabase database)
        : base(database)
    {
    }

    private protected IIndexTables Tables => Database.Indexes;

    [StoreFact]
    public async Task AnIndexOnExistingKeysAnswersOnlyAfterItsScan()
    {
        await SetAsync("anna", 5, isIndexed: false);
        await RegisterAsync();
        await SetAsync("ben", 3);
        Assert.Null(await FindAsync());

        await BuildAsync();

        Assert.Equal("ben anna", await FindAsync());
    }

    [StoreFact]
    public async Task AChangeWithoutAValueMakesTheIndexIncompleteUntilItIsIndexedAgain()
    {
        await RegisterAsync();
        await BuildAsync();
        await SetAsync("anna", 1);
        await SetAsync("ben", 2);

        await SetAsync("anna", 3, isIndexed: false);

        Assert.Null(await FindAsync());
        await BuildAsync();
        Assert.Equal("ben anna", await FindAsync());
    }

    [StoreFact]
    public async Task EmptyValue_FromACommitOrTheBuilder_RemovesTheKeyAndLeavesTheIndexComplete()
    {
        await RegisterAsync();
        await BuildAsync();
        await SetAsync("anna", 1);
        await SetAsync("ben", 2);
        await SetAsync("ben", 3, isIndexed: false);

        foreach (var key in new[] { "anna", "carl" })
        {
            await Store.CommitAsync(Commit(await ClaimAsync(key), 4, isIndexed: true) with { IndexValues = [new(Number, [])] }, default);
        }

        var index = await GetStatusAsync();
        await Tables.WriteAsync(index, [new(Assert.Single(await Tables.ReadSourcesAsync(index, "", 10)), [])]);

        Assert.Equal("", await FindAsync());
        await SetAsync("anna", 5);
        Assert.Equal("anna", await FindAsync());
    }

    [StoreFact]
    public async Task Query_ThatAllowsAnIncompleteIndex_ReturnsTheIndexedKeys()
    {
        await RegisterAsync();
        await SetAsync("anna", 1);
        await SetAsync("ben", 2, isIndexed: false);

        var page = await Store.Indexes.QueryAsync(await GetQueryAsync() with { AllowsIncomplete = true }, 100, 100_000, default);

        Assert.Equal("anna", Assert.Single(page!.Keys).Position.Key);
    }

    [StoreFact]
    public async Task AWriterWithoutTheIndexCannotHideBehindAnotherCommitOfItsGroup()
    {
        await RegisterAsync();
        await BuildAsync();

        await Database.CommitAsync([Commit(await ClaimAsync("anna"), 2, isIndexed: true), Commit(await ClaimAsync("ben"), 1, isIndexed: false)]);

        Assert.Null(await FindAsync());
        await BuildAsync();
        Assert.Equal("ben anna", await FindAsync());
    }

    [StoreFact]
    public async Task ClearedStateLeavesTheIndexWhoeverClearsIt()
    {
        await RegisterAsync();
        await BuildAsync();
        await SetAsync("anna", 1);
        await SetAsync("ben", 2, isIndexed: false);

        await CommitAsync(await ClaimAsync("anna"), state: null);
        await CommitAsync(await ClaimAsync("ben"), state: null);

        Assert.Equal("", await FindAsync());
        Assert.Equal(0, await Store.Indexes.CountAsync(await GetQueryAsync(), default));
    }

    [StoreFact]
    public async Task TheBuilderDoesNotOverwriteTheValueOfALaterCommit()
    {
        await SetAsync("anna", 1, isIndexed: false);
        await SetAsync("ben", 2, isIndexed: false);
        var index = await RegisterAsync();
        var sources = await Tables.ReadSourcesAsync(index, "", 10);

        await SetAsync("anna", 3);
        await Tables.WriteAsync(index, Compute(sources));
        await Tables.AdvanceAsync(index, null);

        Assert.Equal("ben anna", await FindAsync());
    }

    [StoreFact]
    public async Task AKeyThatIsChangedAgainWithoutAValueStaysInTheBacklog()
    {
        await RegisterAsync();
        await BuildAsync();
        await SetAsync("anna", 1, isIndexed: false);
        var index = await GetStatusAsync();
        var sources = await Tables.ReadSourcesAsync(index, "", 10);

        await SetAsync("anna", 2, isIndexed: false);
        await Tables.WriteAsync(index, Compute(sources));

        Assert.Equal("anna", (await GetStatusAsync()).FirstBacklogKey);
    }

    [StoreFact]
    public async Task AnUnreadableKeyKeepsTheIndexIncomplete()
    {
        await SetAsync("anna", 1, isIndexed: false);
        var index = await RegisterAsync();

        await Tables.WriteAsync(index, [new((await Tables.ReadSourcesAsync(index, "", 10))[0], Value: null)]);
        Assert.True(await Tables.AdvanceAsync(index, null));

        Assert.False(await Tables.AdvanceAsync(index, "later"));
        Assert.Equal("anna", (await GetStatusAsync()).FirstBacklogKey);
        Assert.Null(await FindAsync());
    }

    [StoreFact]
    public async Task AnIndexThatNoNodeDeclaresIsDroppedAfterAWeek()
    {
        var first = await RegisterAsync();
        await SetAsync("anna", 1);

        await Tables.RegisterAsync("account", [], Noon.AddDays(6));
        Assert.Single(await Tables.ListAsync(null));
        await Tables.RegisterAsync("account", [], Noon.AddDays(7));
        Assert.Empty(await Tables.ListAsync(null));
        for (var step = 0; await Tables.RemoveDroppedAsync(); step++)
        {
            Assert.InRange(step, 0, 2);
        }

        var second = await RegisterAsync();
        Assert.Equal((false, ""), (second.Id == first.Id, second.ScanPosition));
    }

    /// <summary>The planner chooses by size, so small tests would never reach some of these plans.</summary>
    [StoreFact]
    public async Task EveryPlanOfAQueryGivesTheSamePages()
    {
        await Tables.RegisterAsync("account", [Number, Remainder], Noon);
        await BuildAsync();
        var random = new Random(7);
        var numbers = Enumerable.Range(0, 60).ToDictionary(key => $"{"ab"[key % 2]}/{key:D2}", _ => random.Next(12));
        await Task.WhenAll(numbers.Select(key => SetAsync(key.Key, key.Value)));
        var ids = (await Tables.ListAsync("account")).ToDictionary(index => index.Definition, index => index.Id);
        IndexRange[] conditions = [new(ids[Number], [2], [9]), new(ids[Remainder], [1], [1, 0])];

        foreach (var (prefix, sortsByNumber, isDescending) in Enumerable.Range(0, 8).Select(bits => (bits % 2 == 0 ? "" : "b/", (bits & 2) > 0, bits > 3)))
        {
            var matches = numbers.Where(key => key.Key.StartsWith(prefix, StringComparison.Ordinal) && key.Value is >= 2 and < 9 && key.Value % 3 == 1)
                .OrderBy(key => sortsByNumber ? key.Value : 0).ThenBy(key => key.Key, StringComparer.Ordinal).Select(key => key.Key)
                .ToArray();
            var query = new KeyQuery("account", TextRange.WithPrefix(prefix), conditions) { SortIndex = sortsByNumber ? ids[Number] : null, IsDescending = isDescending };
            foreach (var source in conditions.Append(null))
            {
                Assert.Equal(isDescending ? matches.Reverse() : matches, await ReadAllAsync(new(query, source)));
                Assert.Equal(matches.Length, await Tables.CountAsync(new(query, source), long.MaxValue));
            }
        }
    }

    [StoreFact]
    public async Task Query_WithListsOfValues_GivesTheSamePagesInEveryPlan()
    {
        await Tables.RegisterAsync("account", [Number, Remainder], Noon);
        await BuildAsync();
        var numbers = Enumerable.Range(0, 48).ToDictionary(key => $"k{key:D2}", key => key * 5 % 12);
        await Task.WhenAll(numbers.Select(key => SetAsync(key.Key, key.Value)));
        var ids = (await Tables.ListAsync("account")).ToDictionary(index => index.Definition, index => index.Id);
        IndexRange[] conditions =
            [IndexRange.FromValues(ids[Number], [[11], [1], [3], [4], [1]]), IndexRange.All(ids[Remainder]) with { Except = [[0], [7]] }];

        foreach (var (sortsByNumber, isDescending) in new[] { (false, false), (false, true), (true, false), (true, true) })
        {
            var matches = numbers.Where(key => key.Value is 1 or 4 or 11)
                .OrderBy(key => sortsByNumber ? key.Value : 0).ThenBy(key => key.Key, StringComparer.Ordinal).Select(key => key.Key)
                .ToArray();
            var query = new KeyQuery("account", TextRange.All, conditions)
            {
                SortIndex = sortsByNumber ? ids[Number] : null,
                IsDescending = isDescending,
            };
            foreach (var source in conditions.Append(null))
            {
                Assert.Equal(isDescending ? matches.Reverse() : matches, await ReadAllAsync(new(query, source)));
                Assert.Equal(matches.Length, await Tables.CountAsync(new(query, source), long.MaxValue));
            }
        }

        Assert.Equal(0, await Store.Indexes.CountAsync(new("account", TextRange.All, [IndexRange.FromValues(ids[Number], [])]), default));
    }

    [StoreFact]
    public async Task QueryAsync_ManyMatchesBehindManyOtherKeys_ReturnsConsecutivePages()
    {
        await Tables.RegisterAsync("account", [Number, Remainder], Noon);
        await BuildAsync();
        await Task.WhenAll(Enumerable.Range(0, 4_100).Select(key => SetAsync($"k{key:D4}", key < 2_050 ? 1 : 2)));
        var ids = (await Tables.ListAsync("account")).ToDictionary(index => index.Definition, index => index.Id);
        IndexRange[] conditions = [IndexRange.FromValues(ids[Remainder], [[1]]), IndexRange.All(ids[Number])];
        var query = new KeyQuery("account", TextRange.WithPrefix("k"), conditions) { SortIndex = ids[Number], IsDescending = true };

        var first = await Store.Indexes.QueryAsync(query, 2, 100_000, default);
        var second = await Store.Indexes.QueryAsync(query with { After = first!.Keys[^1].Position }, 2, 100_000, default);

        Assert.Equal(["k2049", "k2048", "k2047", "k2046"], first.Keys.Concat(second!.Keys).Select(key => key.Position.Key));
    }

    private protected static KeyCommit Commit(KeyVersion before, int number, bool isIndexed) => new()
    {
        Before = before,
        State = Json($"{number}"),
        IndexValues = isIndexed ? [new(Number, [(byte)number]), new(Remainder, [(byte)(number % 3)])] : [],
    };

    private protected static IndexResult[] Compute(IEnumerable<IndexSource> sources) =>
        [.. sources.Select(source => new IndexResult(source, [byte.Parse(source.State, provider: null)]))];

    private protected async Task SetAsync(string key, int number, bool isIndexed = true) =>
        Assert.Equal(new(CommitOutcome.Committed), await Store.CommitAsync(Commit(await ClaimAsync(key), number, isIndexed), default));

    private protected async Task<IndexStatus> RegisterAsync()
    {
        await Tables.RegisterAsync("account", [Number], Noon);
        return await GetStatusAsync();
    }

    private protected async Task<IndexStatus> GetStatusAsync() => Assert.Single(await Tables.ListAsync("account"));

    private protected async Task BuildAsync()
    {
        foreach (var index in await Tables.ListAsync("account"))
        {
            Assert.Empty(await Tables.WriteAsync(index, Compute(await Tables.ReadSourcesAsync(index, "", 1_000))));
            Assert.True(index.ScanPosition is null || await Tables.AdvanceAsync(index, null));
        }
    }

    /// <summary>Returns all keys by number; null if the index is not complete.</summary>
    private protected async Task<string?> FindAsync() => await Store.Indexes.QueryAsync(await GetQueryAsync(), 100, 100_000, default) is { } page
        ? string.Join(' ', page.Keys.Select(key => key.Position.Key))
        : null;

    private async Task<KeyQuery> GetQueryAsync()
    {
        var id = (await GetStatusAsync()).Id;
        return new("account", TextRange.All, [IndexRange.All(id)]) { SortIndex = id };
    }

    private async Task<List<string>> ReadAllAsync(QueryPlan plan)
    {
        var keys = new List<string>();
        for (var hasMore = true; hasMore;)
        {
            var page = (await Tables.QueryAsync(plan, limit: 3, maxBytes: 100_000))!;
            keys.AddRange(page.Keys.Select(key => key.Position.Key));
            (hasMore, plan) = (page.HasMore, plan with { Query = plan.Query with { After = page.Keys[^1].Position } });
        }

        return keys;
    }
}
