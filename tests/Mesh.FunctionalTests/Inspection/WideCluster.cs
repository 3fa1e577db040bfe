using Akka.Actor;
using Mesh.FunctionalTests.Nodes;
using Mesh.Node.Services;
using Mesh.Tests.Support;

namespace Mesh.FunctionalTests.Inspection;

/// <summary>
/// Three nodes in this process. The last one answers no queries, like one of an older version. pbm connects to the first.
/// </summary>
public sealed class WideCluster : IAsyncLifetime
{
    internal TestCluster Nodes { get; private set; } = null!;

    /// <summary>The address at which pbm reaches the first node.</summary>
    public string Pbm { get; } = $"127.0.0.1:{Ports.Free()}";

    public async Task InitializeAsync()
    {
        Nodes = await TestCluster.StartAsync(
            1, mesh => mesh.AddService<Echo>("echo").AddService<Sessions>("sessions"), $"petabridge.cmd.port = {Pbm.Split(':')[1]}");
        await Nodes.AddAsync("node2", "petabridge.cmd.port = 0");
        await Nodes.AddAsync("node3", "petabridge.cmd.port = 0");
        await Nodes.AgreedAsync();
        var inspector = await Nodes[2].System.ActorSelection("/user/mesh/inspector").ResolveOne(TimeSpan.FromMinutes(1));
        ((IInternalActorRef)inspector).Suspend(); // a stopped inspector would end its node
    }

    public async Task DisposeAsync() => await Nodes.DisposeAsync();
}
