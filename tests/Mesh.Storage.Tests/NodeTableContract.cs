using Mesh.Storage.Tests.Support;

namespace Mesh.Storage.Tests;

/// <summary>What the node table does in every database.</summary>
public abstract class NodeTableContract : StoreTest
{
    private readonly string _twoMinutesAgo;

    private protected NodeTableContract(TestDatabase database, string twoMinutesAgo)
        : base(database) => _twoMinutesAgo = twoMinutesAgo;

    private protected INodeTable Table => Store.Nodes!;

    [StoreFact]
    public async Task Write_ExistingRow_UpdatesItAndKeepsItsPlace()
    {
        await Table.WriteAsync(new("b#1", "b:4053", "one", ["cart", "stock"]));
        await Beside.QueryAsync($"update mesh_node set born = {_twoMinutesAgo}, seen = {_twoMinutesAgo}");
        await Table.WriteAsync(new("a#1", "a:4053", "one", ["cart"]));

        await Table.WriteAsync(new("b#1", "b:4053", "two", ["cart", "stock"]));

        var rows = await Table.ListAsync();
        Assert.Equal(
            ["b#1 b:4053 two cart,stock", "a#1 a:4053 one cart"],
            rows.Select(row => $"{row.Id} {row.Address} {row.Cluster} {string.Join(',', row.Services)}"));
        Assert.True(rows[0].Age < NodeRow.ExpiresAfter);
    }

    [StoreFact]
    public async Task Remove_ExpiredAndOwnRows_KeepsTheOthers()
    {
        foreach (var id in new[] { "expired", "stopped", "running" })
        {
            await Table.WriteAsync(new(id, "a:4053", "one", ["cart"]));
        }

        await Beside.QueryAsync($"update mesh_node set seen = {_twoMinutesAgo} where id = 'expired'");
        Assert.True((await Table.ListAsync()).Single(row => row.Id == "expired").Age > NodeRow.ExpiresAfter);

        await Table.RemoveExpiredAsync();
        await Table.RemoveAsync("stopped");

        Assert.Equal("running", Assert.Single(await Table.ListAsync()).Id);
    }
}
