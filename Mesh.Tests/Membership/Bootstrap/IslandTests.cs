using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Mesh.Hosting;
using Mesh.Membership;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Mesh.Tests.Membership;

/// <summary>Nodes of this process that are fewer than a majority of their seeds.</summary>
public sealed class IslandTests : IAsyncLifetime
{
    private readonly int[] _seeds = Ports.Free(5);
    private readonly List<IHost> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }
    }

    [Fact]
    public async Task OnlyWithoutTheGuardDoesANodeThatIsCutOffFormAClusterOfItsOwn()
    {
        var guarded = await StartAsync(0, Safeguards.All, _seeds[..2]);
        var unguarded = await StartAsync(3, Safeguards.All.Without(Safeguard.FormWithQuorum), _seeds[2..]);

        await Eventually.Async(
            () => unguarded.View.Self?.Status == MemberStatus.Up, () => $"{unguarded.View.Self?.Status}", Patience);

        Assert.Equal((null, null), (guarded.ClusterId, guarded.View.Self));
    }

    [Fact]
    public async Task OfTwoIslandsThatFindEachOtherOneEndsToStartAnew()
    {
        var stays = await StartAsync(0, Safeguards.All, _seeds);
        var ends = await StartAsync(1, Safeguards.All, _seeds);
        IInternalActorRef[] formations = [await FormationOfAsync(stays), await FormationOfAsync(ends)];
        Array.ForEach(formations, actor => actor.Suspend()); // a node that is no member yet would join the other
        Strand(ends, new ClusterId(2));
        Strand(stays, new ClusterId(1));
        await Eventually.Async(() => stays.View.Self is not null && ends.View.Self is not null, () => "one is no member", Patience);
        Array.ForEach(formations, actor => actor.Resume(null));

        await Eventually.Async(
            () => Reason(ends) is not null, () => $"{stays.View.Members.Length} and {ends.View.Members.Length} members", Patience);

        var end = Assert.IsType<MeshEnd>(Reason(ends));
        Assert.Equal(ExitCode.Removed, end.ExitCode);
        Assert.Contains("0000000000000002", end.Why, StringComparison.Ordinal);
        Assert.Null(Reason(stays));
    }

    [Fact]
    public async Task AnIslandThatNobodyJoinsGivesUp()
    {
        var node = await StartAsync(0, Safeguards.All, _seeds, "mesh.formation.give-up-after = 1s");
        Strand(node, new ClusterId(1));

        await Eventually.Async(() => Reason(node) is not null, () => "it goes on", Patience);

        var end = Assert.IsType<MeshEnd>(Reason(node));
        Assert.Equal(ExitCode.Removed, end.ExitCode);
        Assert.Contains("mesh.formation.give-up-after", end.Why, StringComparison.Ordinal);
    }

    /// <summary>Makes a node form a cluster that it would not form by itself.</summary>
    private void Strand(MeshRuntime node, ClusterId cluster)
    {
        node.Enter(cluster);
        Cluster.Get(SystemOf(node)).Join(Cluster.Get(SystemOf(node)).SelfAddress);
    }

    private async Task<IInternalActorRef> FormationOfAsync(MeshRuntime node)
    {
        var path = SystemOf(node).ActorSelection($"/user/mesh/{BootstrapActor.Name}");
        IActorRef? found = null;
        await Eventually.Async(
            async () => (found = (await path.Ask<ActorIdentity>(new Identify(null), Patience)).Subject) is not null,
            () => "it looks for no cluster",
            Patience);
        return (IInternalActorRef)found!;
    }

    private CoordinatedShutdown.Reason? Reason(MeshRuntime node) =>
        CoordinatedShutdown.Get(SystemOf(node)).ShutdownReason;

    private ActorSystem SystemOf(MeshRuntime node) =>
        _hosts.Single(host => host.Services.GetRequiredService<MeshRuntime>() == node).Services.GetRequiredService<ActorSystem>();

    private async Task<MeshRuntime> StartAsync(int seed, Safeguards safeguards, int[] seeds, string hocon = "")
    {
        var list = string.Join(',', seeds.Select(port => $"\"127.0.0.1:{port}\""));
        var config = ConfigurationFactory.ParseString(
            $$"""
            mesh.node { name = "node{{seed}}", port = {{_seeds[seed]}}, data-port = 0, seeds = [{{list}}] }
            petabridge.cmd.port = 0
            {{hocon}}
            """);
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddMesh(config, null, safeguards);
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return host.Services.GetRequiredService<MeshRuntime>();
    }
}
