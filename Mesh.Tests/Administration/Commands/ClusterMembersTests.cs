using Akka.Actor;
using Akka.Cluster;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Administration;

/// <summary>
/// A cluster of two nodes, the second of which stops responding: what the <c>cluster</c> commands show, follow and do.
/// </summary>
public sealed class ClusterMembersTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new(new(2026, 11, 23, 22, 21, 55, 123, TimeSpan.Zero));
    private readonly int[] _ports = [.. Ports.Free(2).Order()]; // members are shown, and become leader, in the order of their addresses
    private InspectionNode _node = null!;
    private ActorSystem _worker = null!;

    private Cluster Cluster => Cluster.Get(_node.System);

    public async Task InitializeAsync()
    {
        _node = await InspectionNode.StartAsync(
            services => services.AddSingleton<TimeProvider>(_clock),
            ClusterCommandTests.Config("""["voter"]""", _ports[0]));
        _worker = ActorSystem.Create("mesh", ClusterCommandTests.Config("""["worker"]""", _ports[1]));
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        await _worker.Terminate();
    }

    [Fact]
    public async Task MembersComeAndGoSilentAndAreDeclaredDead()
    {
        using var interrupt = new CancellationTokenSource();
        using var output = new ReadAlong();
        using var json = new ReadAlong();
        await Cluster.JoinAsync(Cluster.SelfAddress);
        await SeesAsync(1, MemberStatus.Up);
        var tail = ClientRun.Of($"{_node.Address} cluster tail", output, interrupt.Token);
        var jsonTail = ClientRun.Of($"{_node.Address} cluster tail --json", json, interrupt.Token);
        await ToldAsync("present");

        await Cluster.Get(_worker).JoinAsync(Cluster.SelfAddress);
        await SeesAsync(2, MemberStatus.Up);
        await GoldenIsAsync("cluster show", "cluster-show");
        await GoldenIsAsync("cluster show -r worker -s UP", "cluster-show-filtered");
        await GoldenIsAsync("cluster show --unreachable", "cluster-show-nobody");
        await GoldenIsAsync("cluster status", "cluster-status");
        await GoldenIsAsync("cluster leader", "cluster-leader");
        await GoldenIsAsync("cluster down-unreachable", "cluster-down-nobody");

        await _worker.Terminate();
        await Eventually.Async(() => Cluster.State.Unreachable.Count == 1, () => "all are reachable", Patience);
        await ToldAsync("unreachable");
        await GoldenIsAsync("cluster show --unreachable", "cluster-show-unreachable");
        var down = await ClientRun.Of($"{_node.Address} cluster down-unreachable");
        Assert.Equal((0, ""), (down.ExitCode, down.Error));
        Golden.Is("cluster-down-unreachable.txt", Named(down.Output));
        await Eventually.Async(() => Cluster.State.Members.Count == 1, () => "it is still a member", Patience);
        await ToldAsync("removed");
        await interrupt.CancelAsync();

        Assert.Equal(130, (await tail).ExitCode);
        Assert.Equal(130, (await jsonTail).ExitCode);
        Golden.Is("cluster-tail.txt", Named(output.ToString()));
        Golden.Is("cluster-tail.json", Named(json.ToString()));
        await Eventually.Async(
            async () => !(await ClientRun.Of($"{_node.Address} actor hierarchy -s /user")).Output.Contains("tail"),
            () => "the actor of tail is still there",
            Patience);

        Task ToldAsync(string what) => Eventually.Async(
            () => output.ToString().Contains(what) && json.ToString().Contains(what), output.ToString, Patience);
    }

    [Fact]
    public async Task ProgramsAreToldWhoWasUnreachableAndIsDeclaredDead()
    {
        await Cluster.JoinAsync(Cluster.SelfAddress);
        await Cluster.Get(_worker).JoinAsync(Cluster.SelfAddress);
        await SeesAsync(2, MemberStatus.Up);
        await _worker.Terminate();
        await Eventually.Async(() => Cluster.State.Unreachable.Count == 1, () => "all are reachable", Patience);

        Golden.Is("cluster-down-unreachable.json", Named((await ClientRun.Of($"{_node.Address} cluster down-unreachable --json")).Output));
    }

    [Theory] // each with a cluster of its own: the member that a command names is soon gone
    [InlineData("leave -a {1}", "cluster-leave.txt")]
    [InlineData("leave -a akka.tcp://mesh@{1} --json", "cluster-leave.json")]
    [InlineData("down -a akka.tcp://mesh@{0}", "cluster-down.txt")]
    [InlineData("down -a akka.tcp://mesh@{1} --json", "cluster-down.json")]
    public async Task LeaveAndDownSayWhomTheyMean(string command, string golden)
    {
        await Cluster.JoinAsync(Cluster.SelfAddress);
        await Cluster.Get(_worker).JoinAsync(Cluster.SelfAddress);
        await SeesAsync(2, MemberStatus.Up);

        var line = string.Format(null, command, $"127.0.0.1:{_ports[0]}", $"127.0.0.1:{_ports[1]}");
        var run = await ClientRun.Of($"{_node.Address} cluster {line}");

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        Golden.Is(golden, Named(run.Output));
    }

    [Fact]
    public async Task AMemberCantJoinAndANodeInNoClusterIsToldHowItDoes()
    {
        var outside = await ClientRun.Of($"{_node.Address} cluster join -a node2:4053");
        await Cluster.JoinAsync(Cluster.SelfAddress);
        await SeesAsync(1, MemberStatus.Up);
        var inside = await ClientRun.Of($"{_node.Address} cluster join -a node2:4053");

        Assert.Equal(((1, ""), (1, "")), ((outside.ExitCode, outside.Output), (inside.ExitCode, inside.Output)));
        Golden.Is("cluster-join-outside.txt", Named(outside.Error));
        Golden.Is("cluster-join-inside.txt", Named(inside.Error));
    }

    [Fact]
    public async Task AnUnknownStatusFailsAndIsNamed() =>
        (await ClientRun.Of($"{_node.Address} cluster show -s well")).AssertFailed(
            1, "-s", "\"well\"", "joining, weaklyup, up, leaving, exiting or down");

    private Task SeesAsync(int count, MemberStatus status) => Eventually.Async(
        () => Cluster.State.Members.Count(member => member.Status == status) == count,
        () => string.Join(", ", Cluster.State.Members),
        Patience);

    private async Task GoldenIsAsync(string line, string golden)
    {
        var text = await ClientRun.Of($"{_node.Address} {line}");
        var json = await ClientRun.Of($"{_node.Address} {line} --json");
        Assert.Equal((0, "", ""), (text.ExitCode, text.Error, json.Error));
        Golden.Is($"{golden}.txt", Named(text.Output));
        Golden.Is($"{golden}.json", Named(json.Output));
    }

    private string Named(string output) => output
        .Replace($"127.0.0.1:{_ports[0]}", "node1:4053", StringComparison.Ordinal)
        .Replace($"127.0.0.1:{_ports[1]}", "node2:4053", StringComparison.Ordinal);
}
