using Mesh.Storage;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class EmptyKeyTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact]
    public async Task Sweep_RowsThatNoNodeUses_DeletesThemAndKeepsActiveKeys()
    {
        await using var cluster = await StartMembersAsync(nodes: 2);
        string[] active = [.. Enumerable.Range(0, 10).Select(number => $"active{number}")];
        foreach (var key in active)
        {
            await cluster.Get<IMembers>(key).Delete();
        }

        await cluster.Database.ClaimAsync(
            [.. Enumerable.Range(0, 2_500).Select(number => new KeyClaim(new("members", $"left{number}"), 1))]);

        await AdvanceUntilAsync(TimeSpan.FromSeconds(10), () => GetKeys(cluster).Length <= active.Length);
        Assert.Equal(active, GetKeys(cluster));
    }

    [Fact]
    public async Task StopNode_DeletedKeysInMemory_LeavesNoRows()
    {
        await using var cluster = await StartMembersAsync(nodes: 1);
        for (var number = 0; number < 200; number++)
        {
            await cluster.Get<IMembers>($"{number}").Rename("Anna");
            await cluster.Get<IMembers>($"{number}").Delete();
        }

        await cluster.StopNode(cluster.Nodes[0].Name);

        Assert.Empty(GetKeys(cluster));
    }

    private static string[] GetKeys(MeshTestCluster cluster) =>
        [.. cluster.Database.Tables.AllRows.Where(row => row.Key.Service == "members").Select(row => row.Key.Key).Order()];

    private Task<MeshTestCluster> StartMembersAsync(int nodes) =>
        StartAsync(mesh => mesh.AddService<IMembers, MembersService>(), "mesh.services.members.passivate-after = 1d", nodes);
}
