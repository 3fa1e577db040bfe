using System.Text.Json.Nodes;
using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>The triggers and views that both SQL databases verify and repair.</summary>
public abstract class RepairContract : StoreTest
{
    private protected const string RestoreEarlierView = """
        drop view mesh_entry_view;
        create view mesh_entry_view as
          select c.service, c.key, c.name as collection, e.entry, e.value from mesh_collection c join mesh_entry e on e.collection = c.id
        """;

    private const string Start = """{"name":"start","at":"2027-01-02T12:00:00+00:00",""";

    private static readonly IndexDefinition Number = new("number", "byte");

    private protected RepairContract(TestDatabase database)
        : base(database)
    {
    }

    private protected abstract string DropDeleteTrigger { get; }

    [StoreFact]
    public async Task Open_TriggerIsMissing_RebuildsTheIndex()
    {
        await FillIndexAsync();
        await Beside.QueryAsync($"{DropDeleteTrigger}; delete from mesh_state where key = 'anna'");

        await ReopenAsync();

        await AssertIndexIsRebuiltWithoutAnnaAsync();
    }

    [StoreFact]
    public async Task Cleanup_TriggerIsLostWhileTheStoreIsOpen_RebuildsTheIndex()
    {
        await FillIndexAsync();
        await Beside.QueryAsync($"{DropDeleteTrigger}; delete from mesh_state where key = 'anna'");

        await Database.RemoveOldRepliesAsync(null);

        await AssertIndexIsRebuiltWithoutAnnaAsync();
    }

    [StoreFact]
    public async Task Open_NothingIsMissing_KeepsTheIndex()
    {
        await FillIndexAsync();

        await ReopenAsync();
        await Database.RemoveOldRepliesAsync(null);

        Assert.True(Assert.Single(await Database.Indexes.ListAsync(null)).IsComplete);
        Assert.Equal(StoreFindings.None, Store.Findings);
    }

    [StoreFact]
    public async Task Open_ViewsAreMissing_CreatesThem()
    {
        await CommitAsync(await ClaimAsync("anna"), "1");
        await Beside.QueryAsync("drop view mesh_state_view; drop view mesh_entry_view");

        await ReopenAsync();

        Assert.Equal(1L, await Beside.QueryAsync("select (select count(*) from mesh_state_view) + (select count(*) from mesh_entry_view)"));
    }

    [StoreFact]
    public async Task EntryView_CreatedByAnEarlierRelease_HidesTheContextOfAWorkflowAfterTheUpgrade()
    {
        await Beside.QueryAsync(RestoreEarlierView);
        await ReopenAsync();

        var identity = await ShowInViewAsync(
            "history", Start + """ "value":["a\u0000","\\u0000"],"context":{"identity":{"user":"anna"}}}""");
        var optional = await ShowInViewAsync("history", Start + """ "context":{"optional":{"user":"anna"}},"trace":"00"}""");

        Assert.Equal(["name", "at", "value"], identity.Select(member => member.Key));
        Assert.Equal(@"\u0000", (string?)identity["value"]![1]);
        Assert.Equal(["name", "at", "trace"], optional.Select(member => member.Key));
    }

    [StoreFact]
    public async Task EntryView_ApplicationEntryHasAMemberNamedContext_ShowsIt()
    {
        Assert.Contains("context", await ShowInViewAsync("history", Start + """ "context":"checkout"}"""));
        Assert.Contains("context", await ShowInViewAsync("lines", Start + """ "context":{"identity":{}}}"""));
    }

    private protected static Task RegisterAsync(IStateDatabase database) =>
        database.Indexes.RegisterAsync("account", [Number], DateTimeOffset.UnixEpoch);

    /// <summary>Completes the index, and returns the number of keys in it.</summary>
    private protected static async Task<long> BuildAndCountAsync(IStateDatabase database)
    {
        var tables = database.Indexes;
        var index = Assert.Single(await tables.ListAsync("account"));
        var sources = await tables.ReadSourcesAsync(index, "", 100);
        Assert.Empty(await tables.WriteAsync(index, [.. sources.Select(source => new IndexResult(source, [1]))]));
        Assert.True(index.ScanPosition is null || await tables.AdvanceAsync(index, null));
        var all = IndexRange.All(index.Id);
        return (await tables.CountAsync(new(new("account", TextRange.All, [all]), all), 100))!.Value;
    }

    private protected async Task FillIndexAsync()
    {
        await CommitAsync(await ClaimAsync("anna"), "1");
        await CommitAsync(await ClaimAsync("ben"), "1");
        await RegisterAsync(Database);
        Assert.Equal(2, await BuildAndCountAsync(Database));
    }

    private protected async Task AssertIndexIsRebuiltWithoutAnnaAsync()
    {
        Assert.Empty(await Database.Indexes.ListAsync(null));
        await RegisterAsync(Database);
        Assert.Equal(1, await BuildAndCountAsync(Database));

        await Beside.QueryAsync("delete from mesh_state where key = 'ben'");
        Assert.Equal(0, await BuildAndCountAsync(Database));
    }

    private async Task<JsonObject> ShowInViewAsync(string collection, string json)
    {
        var writes = new CollectionWrites(ClearsAll: true, [new(collection, IsCleared: false, [new("1", Json(json))])]);
        await Store.CommitAsync(new KeyCommit { Before = await ClaimAsync("anna"), Collections = writes }, default);
        return JsonNode.Parse((string)(await Beside.QueryAsync("select value from mesh_entry_view"))!)!.AsObject();
    }
}
