using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>The collections of every database.</summary>
public abstract class CollectionContract : StoreTest
{
    private protected CollectionContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task EntriesAreStoredWithTheirCommitAndNotWithoutIt()
    {
        var anna = await WriteAsync(await ClaimAsync("anna"), Change("lines", ("a", "1"), ("b", "2")));
        var stale = anna with { Version = 0 };

        var result = await Store.CommitAsync(new() { Before = stale, Collections = new(false, [Change("lines", ("c", "3"))]) }, default);

        Assert.Equal(CommitOutcome.ClaimLost, result.Outcome);
        var page = await ReadAsync("anna", "lines");
        Assert.Equal("a=1 b=2", Show(page));
        Assert.True(page.Version.Matches(anna));
        Assert.False(page.Version.Matches(stale));
    }

    [StoreFact]
    public async Task TheCountFollowsAdditionsReplacementsAndRemovals()
    {
        var anna = await WriteAsync(await ClaimAsync("anna"), Change("lines", ("a", "1"), ("b", "2"), ("x", null)), Change("tags", ("a", "7")));
        await WriteAsync(anna, Change("lines", ("a", "3"), ("b", null), ("c", "4"), ("d", "5")), Change("tags", ("a", null)));

        Assert.Equal([new CollectionSize("lines", 3)], await Store.Collections.ListAsync(Key("anna"), default));
        Assert.Equal(2, (await Store.Collections.CountAsync(Key("anna"), "lines", ["a", "b"], default)).Count);
        Assert.Equal(0, (await Store.Collections.CountAsync(Key("ben"), "lines", [], default)).Count);
    }

    [StoreFact]
    public async Task CommitsOfSeveralKeysInOneGroupKeepTheirEntriesApart()
    {
        var keys = await Task.WhenAll(ClaimAsync("anna"), ClaimAsync("ben"), ClaimAsync("carl"));
        keys[2] = await WriteAsync(keys[2], Change("old", ("a", "1")), Change("lines", ("a", "1")));

        var stored = await Database.CommitAsync(
        [
            new() { Before = keys[0], Collections = new(false, [Change("lines", ("a", "1"))]), Sent = [new(Key("ben"), "ring", Json("{}"))] },
            new() { Before = keys[1] with { Claim = 0 }, Collections = new(false, [Change("lines", ("b", "2"))]) },
            new() { Before = keys[2], Collections = new(ClearsAll: true, [Change("lines", ("c", "3"))]) },
        ]);

        Assert.Equal([true, false, true], stored);
        Assert.Equal(("a=1", "", "c=3"), (Show(await ReadAsync("anna", "lines")), Show(await ReadAsync("ben", "lines")), Show(await ReadAsync("carl", "lines"))));
        Assert.Equal([new CollectionSize("lines", 1)], await Store.Collections.ListAsync(Key("carl"), default));
    }

    [StoreFact]
    public async Task APageOfLargeEntriesEndsEarly()
    {
        var random = new Random(1);
        var entries = Enumerable.Range(0, 12).Select(number => ($"{number:D2}", (string?)$"\"{random.GetHexString(200_000)}\""));
        await WriteAsync(await ClaimAsync("anna"), Change("files", [.. entries]));

        var page = await ReadAsync("anna", "files");

        Assert.Equal((6, true), (page.Entries.Count, page.MayHaveMore));
    }

    [StoreFact]
    public async Task TheRowOfAKeyWithEntriesIsNotReleased()
    {
        var anna = await WriteAsync(await ClaimAsync("anna"), Change("lines", ("a", "1")));
        await Store.ReleaseAsync(anna, default);
        Assert.NotNull(await Database.ReadAsync(anna.Key));

        await Store.ReleaseAsync(await WriteAsync(anna, Change("lines", ("a", null))), default);
        Assert.Null(await Database.ReadAsync(anna.Key));
    }

    private protected static CollectionWrite Change(string name, params (string Key, string? Value)[] entries) =>
        new(name, IsCleared: false, [.. entries.Select(entry => new EntryWrite(entry.Key, entry.Value is null ? null : Json(entry.Value)))]);

    private protected static string Show(EntryPage page) => string.Join(' ', page.Entries.Select(entry => $"{entry.Key}={Text(entry.Value)}"));

    private protected Task<EntryPage> ReadAsync(string key, string name) =>
        Store.Collections.ReadAsync(new(Key(key), name, TextRange.All, IsDescending: false, Limit: 100), default);

    private protected async Task<KeyVersion> WriteAsync(KeyVersion before, params CollectionWrite[] writes)
    {
        var result = await Store.CommitAsync(new() { Before = before, Collections = new(ClearsAll: false, writes) }, default);
        Assert.Equal(new(CommitOutcome.Committed), result);
        return before with { Version = before.Version + 1 };
    }
}
