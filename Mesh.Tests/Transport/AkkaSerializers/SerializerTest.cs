using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Tests.Support;

namespace Mesh.Tests.Transport;

/// <summary>A test that starts actor systems with the serializers of a node.</summary>
public abstract class SerializerTest : IAsyncLifetime
{
    private readonly List<ActorSystem> _systems = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        // One by one, because two that leave at the same time wait for each other.
        foreach (var system in _systems)
        {
            await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance);
        }
    }

    private protected static object Read(ActorSystem system, int identifier, string manifest, byte[]? bytes = null) =>
        system.Serialization.Deserialize(bytes ?? [], identifier, manifest);

    private protected ActorSystem StartNode(string hocon, params Setup[] setups)
    {
        var port = Ports.Free();
        var options = TestDeployment.Options($"mesh.node {{ name = n{port}, port = {port}, data-port = 1 }}\n{hocon}");
        var deployment = ConfigurationFactory.ParseString($"{hocon}\nakka {{ loglevel = ERROR, cluster.gossip-interval = 200ms }}");
        return Start(AkkaConfig.Build(options, [], 1, deployment), setups);
    }

    private protected ActorSystem Start(Config config, params Setup[] setups)
    {
        var setup = setups.Aggregate(ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config)), (all, one) => all.And(one));
        var system = ActorSystem.Create(AkkaConfig.SystemName, setup);
        _systems.Add(system);
        return system;
    }
}
