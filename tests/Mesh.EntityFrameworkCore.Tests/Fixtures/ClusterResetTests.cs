using Mesh.Configuration;
using Mesh.EntityFrameworkCore.Tests.Support;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.EntityFrameworkCore.Tests.Fixtures;

public sealed class ClusterResetTests(SharedPostgres postgres, ITestOutputHelper output) : IClassFixture<SharedPostgres>
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly Effects _effects = new();

    [Fact]
    public Task Reset_StoreInMemory_LeavesNothing() => AssertLeavesNothingAsync(hocon: "");

    [Fact]
    public async Task Reset_Sqlite_LeavesNothing()
    {
        var directory = Directory.CreateTempSubdirectory("mesh-reset-");
        await AssertLeavesNothingAsync($"mesh.state.directory = \"{directory.FullName.Replace('\\', '/')}\"");
        directory.Delete(recursive: true);
    }

    [PostgresFact]
    public async Task Reset_Postgres_LeavesNothing() =>
        await AssertLeavesNothingAsync($"mesh.state.postgres = \"{await postgres.CreateDatabaseAsync()}\"");

    [Fact]
    public async Task Reset_WithoutStore_DropsStateRepliesEventsAndStreams()
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IBell, BellService>(), "mesh.state.store = memory");
        await cluster.Get<IBell>("a").Ring();
        await cluster.Get<IBell>("a", new() { RequestId = "request" }).Ring();
        await using var stream = cluster.Get<IBell>("a").Watch().GetAsyncEnumerator();
        await stream.MoveNextAsync();
        await _effects.WaitForAsync("chime");

        await cluster.ResetAsync();

        await _effects.WaitForAsync("stream ended");
        Assert.DoesNotContain(cluster.Nodes, node => node.HasEventsInMemory);
        Assert.Equal(1, await cluster.Get<IBell>("a", new() { RequestId = "request" }).Ring());
    }

    [Fact]
    public async Task Reset_OpenListener_AllListenersGetOnlyNewEvents()
    {
        await using var cluster = await StartAsync(mesh => OfficeApp.AddServices(mesh.AddTransientTopic<Whisper>()));
        using var timeout = new CancellationTokenSource(Timeout);
        await cluster.Get<IDesk>("a").Announce("old");
        await cluster.PublishAsync("news", new Whisper("old"));
        await using var open = cluster.Listen<Memo>("news", timeout.Token).GetAsyncEnumerator();
        await open.MoveNextAsync();

        await cluster.ResetAsync();
        await cluster.Get<IDesk>("a").Announce("new");
        await cluster.PublishAsync("news", new Whisper("new"));

        Assert.True(await open.MoveNextAsync());
        Assert.Equal((1, "new"), (open.Current.Number, open.Current.Value.Text));
        Assert.Equal("new", (await cluster.Listen<Memo>("news", timeout.Token).FirstAsync()).Value.Text);
        Assert.Equal("new", (await cluster.Listen<Whisper>("news", timeout.Token).FirstAsync()).Value.Text);
    }

    [Fact]
    public async Task Reset_InProgress_RejectsCallsAndOtherResets()
    {
        await using var cluster = await StartAsync(OfficeApp.AddServices);

        await cluster.ResetAsync(async () =>
        {
            Mentions.All((await Assert.ThrowsAsync<MeshException>(async () => await cluster.Get<IDesk>("a").Add())).Message, "resetting");
            Mentions.All((await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.ResetAsync())).Message, "parallel");
        });

        Assert.Equal(1, await cluster.Get<IDesk>("a").Add());
    }

    [Fact]
    public async Task Reset_FunctionCallsSendAsync_NamesTheRule()
    {
        await using var cluster = await StartAsync(OfficeApp.AddServices);

        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.ResetAsync(
            async () => await cluster.SendAsync(messages => messages.To<IDesk>("a").Send(desk => desk.Note("seed")))));

        Mentions.All(error.Message, "resetDatabase", "Send after the reset");
    }

    [PostgresFact]
    public async Task Reset_StoreFromTheConfigureMethod_IsRefused()
    {
        var development = await postgres.CreateDatabaseAsync();
        await using var cluster = await StartAsync(
            mesh => OfficeApp.AddServices(mesh.UsePostgresCluster(development)), "mesh.state.store = auto");
        await cluster.Get<IDesk>("a").Add();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => cluster.ResetAsync());

        Mentions.All(refusal.Message, "MeshTestOptions.Hocon");
        Assert.Equal(2, await cluster.Get<IDesk>("a").Add());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5)]
    public async Task WaitUntilIdle_ParkedOrPostponedMessageBlocksAStrictMailbox_Completes(int attempts)
    {
        await using var cluster = await StartAsync(mesh => mesh.AddService<IDesk, DeskService>(
            desk => (desk.MessageOrder, desk.MessageAttempts) = (MessageOrder.Strict, attempts)));
        await cluster.SendAsync(messages => messages.To<IDesk>("a").Send(desk => desk.Fail()));
        await cluster.SendAsync(messages => messages.To<IDesk>("a").Send(desk => desk.Note("blocked")));

        await cluster.WaitUntilIdleAsync();

        Assert.Equal(["failure"], _effects.All);
    }

    private Task<MeshTestCluster> StartAsync(Action<MeshBuilder> configure, string hocon = "") => MeshTestCluster.StartAsync(
        nodes: 2,
        _clock,
        configure,
        new() { Hocon = hocon, Log = output.WriteLine, Timeout = Timeout, Services = services => services.AddSingleton(_effects) });

    private async Task AssertLeavesNothingAsync(string hocon)
    {
        await using var cluster = await StartAsync(OfficeApp.AddServices, hocon);
        for (var round = 0; round < 3; round++)
        {
            await FillAsync(cluster);
            var calls = await StartEndlessWorkAsync(cluster);

            // Count while the nodes are suspended. Afterward, a late notification about a deleted message may activate an empty key.
            int? activeKeys = null;
            await cluster.ResetAsync(() =>
            {
                activeKeys = cluster.Nodes.Sum(node => node.Runtime.Services.Keyed.Sum(host => host.Keys));
                return Task.CompletedTask;
            });

            _effects.All.Clear();
            await Assert.AllAsync(calls, call => Assert.ThrowsAnyAsync<Exception>(() => call));
            Assert.Equal(0, activeKeys);
            await cluster.Get<IDesk>("a").Announce("for a former subscriber");
            await cluster.WaitUntilIdleAsync();
            _clock.Advance(TimeSpan.FromMinutes(61));
            await cluster.WaitUntilIdleAsync();
            Assert.Empty(_effects.All);
            Assert.Equal(0, await cluster.Get<IDesk>("a").CountPapers());
            Assert.Equal(0, await cluster.Query<IDesk, Tally>().Where(tally => tally.Count > 0).CountAsync());
            Assert.Equal(WorkflowPhase.NotStarted, (await cluster.Get<ILetter>("0").GetStatusAsync()).Phase);
        }
    }

    /// <summary>Uses the same request ID, message ID, keys and limit in each round.</summary>
    private async Task FillAsync(MeshTestCluster cluster)
    {
        await cluster.Get<IDesk>("a", new() { RequestId = "request" }).Add();
        Assert.Equal(2, await cluster.Get<IDesk>("a").Add());
        await cluster.Get<IDesk>("a").Fill();
        await cluster.Get<IDesk>("a").Announce("memo");
        await cluster.SendAsync(messages => messages.To<IDesk>("a").Send(desk => desk.Relay(5)), new() { MessageId = "message" });
        await cluster.WaitUntilIdleAsync();
        Assert.Equal(["failure", "memo", "relayed"], _effects.All.Order());
    }

    private async Task<Task[]> StartEndlessWorkAsync(MeshTestCluster cluster)
    {
        for (var job = 0; job < 4; job++)
        {
            await cluster.Get<ILetter>($"{job}").StartAsync("endless");
        }

        await cluster.SendAsync(messages => messages.To<IPorter>("a").Send(porter => porter.Carry("heavy")));
        await _effects.WaitForAsync("heavy");
        var running = cluster.Get<IDesk>("held").Hold(observesToken: true).AsTask();
        await _effects.WaitForAsync("holding");
        await _effects.WaitForAsync("endless");
        var queued = cluster.Get<IDesk>("held").Hold(observesToken: true).AsTask();
        await cluster.Get<IDesk>("a").Relay(-1);
        return [running, queued];
    }
}
