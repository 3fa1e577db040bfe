using Mesh.Membership;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Mesh.FunctionalTests.Nodes.DurableServiceTests;

namespace Mesh.FunctionalTests.Nodes;

/// <summary>Clusters in which one node has a store and another node has none.</summary>
public sealed class MissingStoreTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mesh-state-").FullName;

    private string WithStore => $"mesh.state.directory = \"{_directory.Replace('\\', '/')}\"";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Join_WithoutTheStoreOfTheCluster_ExitsWithBadConfiguration()
    {
        await using var cluster = await StartAsync(WithStore);

        var node = await cluster.AddAsync("node2", "mesh.state.store = memory");

        var lifecycle = node.Runtime.Lifecycle;
        await Eventually.Async(() => lifecycle.Ending is not null, () => "the node continues", Patience);
        Assert.Equal(ExitCode.BadConfiguration, lifecycle.Ending!.ExitCode);
        Mentions.All(lifecycle.Ending.Why, "node1", "'notes'", "mesh.state.directory");
    }

    [Fact]
    public async Task Request_OnlyVoterHasNoStore_IsRejectedUntilTheStoringNodeReturnsWithoutStore()
    {
        await using var cluster = await StartAsync("");
        var storing = await cluster.AddAsync("node2", WithStore);
        await cluster.AgreedAsync();
        await WaitForAlarmsAsync(cluster);
        var ring = cluster[0].RingOf("notes");
        var key = Enumerable.Range(0, 1_000).Select(number => $"key-{number}")
            .First(key => ring.Members[ring.OwnerAt(Ring.PositionOf(key))].Name == "node1");
        var notes = cluster[0].Services.GetRequiredService<IMesh>().Get<INotes>(key);

        var exception = await Assert.ThrowsAnyAsync<MeshException>(() => notes.Add("lost").AsTask());

        Assert.Equal((Outcome.Rejected, Reason.StoreUnavailable), (exception.Outcome, exception.Reason));
        await cluster.StopAsync(storing);
        await cluster.AgreedAsync();
        exception = await Assert.ThrowsAnyAsync<MeshException>(() => notes.Add("lost").AsTask());
        Assert.Equal(Reason.StoreUnavailable, exception.Reason);

        await cluster.AddAsync("node2", "");
        await Eventually.Async(() => !HasAlarm(cluster[0]), () => "the alarm remains", Patience);
        Assert.Empty(await notes.Show());
    }

    [Fact]
    public async Task Join_ServiceIsConfiguredToStayInMemory_OnlyRaisesAnAlarm()
    {
        await using var cluster = await StartAsync(WithStore);

        var node = await cluster.AddAsync("node2", "mesh.services.notes.state = memory");

        await cluster.AgreedAsync();
        await WaitForAlarmsAsync(cluster);
        Assert.Null(node.Runtime.Lifecycle.Ending);
    }

    private static Task<TestCluster> StartAsync(string hocon) =>
        TestCluster.StartAsync(1, mesh => mesh.AddService<INotes, NotesService>(), hocon);

    private static bool HasAlarm(TestNode node) => node.State.Alarms.Any(alarm => alarm is { Kind: "state-not-stored", Subject: "notes" });

    private static Task WaitForAlarmsAsync(TestCluster cluster) =>
        Eventually.Async(() => cluster.Nodes.All(HasAlarm), () => "a node has no alarm", Patience);
}
