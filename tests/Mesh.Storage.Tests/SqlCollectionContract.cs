using System.Data.Common;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>The cleanup, the export and the views of collections in the SQL databases.</summary>
public abstract class SqlCollectionContract : CollectionContract
{
    private protected SqlCollectionContract(TestDatabase database)
        : base(database)
    {
    }

    [StoreFact]
    public async Task ClearingLeavesTheRowsToACleanupThatWorksInBatches()
    {
        var entries = Enumerable.Range(0, 5_000).Select(number => ($"{number}", (string?)"1"));
        var anna = await WriteAsync(await ClaimAsync("anna"), Change("lines", [.. entries]));
        await WriteAsync(anna, Change("lines", ("new", "2")) with { IsCleared = true });
        Assert.Equal("new=2", Show(await ReadAsync("anna", "lines")));

        var rows = new List<object?> { await Beside.QueryAsync("select count(*) from mesh_entry") };
        while (await Database.Collections.RemoveClearedAsync())
        {
            rows.Add(await Beside.QueryAsync("select count(*) from mesh_entry"));
        }

        Assert.Equal([5_001L, 3_001L, 1_001L, 1L], rows);
        Assert.Equal("new=2", Show(await ReadAsync("anna", "lines")));
    }

    [StoreFact]
    public async Task AnImportRestoresTheCollectionsOfAnExport()
    {
        var anna = await WriteAsync(await ClaimAsync("anna"), Change("lines", ("%_'ä𝄞", "{\"a\": 1.10}"), ("b", "2")), Change("tags", ("c", "3")));
        var exported = await Store.Archive.ExportAsync(null, null, long.MaxValue, default).ToListAsync();
        anna = await WriteAsync(anna, Change("lines", ("b", "9"), ("later", "4")), Change("other", ("d", "5")));

        await Assert.ThrowsAsync<StoreRefusedException>(() => Store.Archive.ImportAsync(exported, ImportMode.Add));
        await Assert.ThrowsAsync<StoreRefusedException>(() => Store.Archive.ImportAsync(exported.OfType<EntryItem>(), ImportMode.Add));
        Assert.Equal([anna.Key], await Store.Archive.ImportAsync(exported, ImportMode.Replace));

        Assert.Equal([new CollectionSize("lines", 2), new("tags", 1)], await Store.Collections.ListAsync(anna.Key, default));
        Assert.Equal("%_'ä𝄞={\"a\": 1.10} b=2", Show(await ReadAsync("anna", "lines")));
    }

    [StoreFact]
    public async Task ImportingOnlyEntriesTakesTheKeyFromItsOwner()
    {
        var anna = await ClaimAsync("anna");

        var known = await Store.Archive.ImportAsync([new EntryItem(anna.Key, "lines", new("a", Json("1")))], ImportMode.Add);

        Assert.Equal([anna.Key], known);
        Assert.Equal(CommitOutcome.ClaimLost, await CommitAsync(anna, "{}"));
    }

    [StoreFact]
    public async Task EntriesWhoseRowAnEarlierReleaseHasDeletedAreStillExported()
    {
        await WriteAsync(await ClaimAsync("anna"), Change("lines", ("a", "1")));
        await Beside.QueryAsync("delete from mesh_state");

        var exported = await Store.Archive.ExportAsync("account", "anna", long.MaxValue, default).ToListAsync();

        Assert.Equal([typeof(KeyItem), typeof(EntryItem)], exported.Select(item => item.GetType()));
    }

    [StoreFact]
    public async Task DroppingAKeysStateDropsItsCollections()
    {
        var anna = await WriteAsync(await ClaimAsync("anna"), Change("lines", ("a", "1")));
        Assert.Single(await Store.Archive.ListKeysAsync(Key(""), 10));

        Assert.True(await Store.Archive.ClearAsync(anna.Key));

        Assert.Empty(await Store.Collections.ListAsync(anna.Key, default));
        Assert.False(await Store.Archive.ClearAsync(anna.Key));
        Assert.Equal(CommitOutcome.ClaimLost, await CommitAsync(anna, "{}"));
    }

    [StoreFact]
    public async Task TheViewsShowStateAndEntriesAndAcceptNoChange()
    {
        await CommitAsync(await WriteAsync(await ClaimAsync("anna"), Change("lines", ("a", """{"cents":"7"}"""))), """{"name":"Anna"}""");
        await ClaimAsync("empty");

        Assert.Equal("Anna", await Beside.QueryAsync("select max(state ->> 'name') from mesh_state_view having count(*) = 1"));
        Assert.Equal("7", await Beside.QueryAsync("select value ->> 'cents' from mesh_entry_view where key = 'anna' and collection = 'lines' and entry = 'a'"));
        await Assert.ThrowsAnyAsync<DbException>(() => Beside.QueryAsync("delete from mesh_state_view"));
        await Assert.ThrowsAnyAsync<DbException>(() => Beside.QueryAsync("delete from mesh_entry_view"));
    }
}
